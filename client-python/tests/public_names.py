"""Prints what programs can use of the package, one fact per line. A compatible change only adds lines."""

import inspect
import re
from collections.abc import Callable, Iterator
from typing import Any

import sorcha_peer

PROTOCOL_METHODS = ("__enter__", "__exit__", "__aenter__", "__aexit__")


def type_name(annotation: object) -> str:
    """Leaves out the modules, because the private ones may change."""
    text = annotation if isinstance(annotation, str) else inspect.formatannotation(annotation)
    return re.sub(r"(\w+\.)+", "", text)


def parameters(name: str, function: Callable[..., Any]) -> Iterator[str]:
    """The types of parameters are left out, because a wider one breaks no program."""
    given = [each for each in inspect.signature(function).parameters.values() if each.name != "self"]
    required = sorted(each.name for each in given if each.default is each.empty)
    yield f"{name} requires ({', '.join(required)})"
    for position, each in enumerate(given):
        if each.kind is not each.KEYWORD_ONLY:
            yield f"{name} argument {position} {each.name}"
        if each.kind is not each.POSITIONAL_ONLY:
            yield f"{name} keyword {each.name}"
        if each.default is not each.empty:
            yield f"{name} default {each.name}={each.default!r}"


def call(name: str, function: Callable[..., Any]) -> Iterator[str]:
    kind = "coroutine" if inspect.iscoroutinefunction(function) else "function"
    yield f"{name} {kind} -> {type_name(inspect.signature(function).return_annotation)}"
    yield from parameters(name, function)


def members(name: str, kind: type) -> Iterator[str]:
    yield f"{name} class"
    if issubclass(kind, Exception):
        yield f"{name} exception"
    # The other constructors take private types, and their documentation says what to use instead.
    constructor = inspect.getattr_static(kind, "__init__")
    if inspect.isfunction(constructor) and not (constructor.__doc__ or "").startswith("Use `"):
        yield from parameters(name, constructor)
    attributes = {
        attribute: annotation
        for base in reversed(kind.__mro__)
        for attribute, annotation in inspect.get_annotations(base).items()
    }
    for attribute, annotation in attributes.items():
        if not attribute.startswith("_"):
            yield f"{name}.{attribute} attribute {type_name(annotation)}"
    for member, value in inspect.getmembers(kind):
        if member in PROTOCOL_METHODS:
            yield f"{name}.{member}"
        elif member.startswith("_"):
            continue
        elif isinstance(value, property) and value.fget:
            yield f"{name}.{member} attribute {type_name(inspect.signature(value.fget).return_annotation)}"
        elif inspect.isfunction(value) or inspect.ismethod(value):
            yield from call(f"{name}.{member}", value)


def public_names() -> Iterator[str]:
    for name in sorcha_peer.__all__:
        value = getattr(sorcha_peer, name)
        if inspect.isclass(value):
            yield from members(name, value)
        elif inspect.isfunction(value):
            yield from call(name, value)
        else:
            yield f"{name} constant"


if __name__ == "__main__":
    print("\n".join(sorted(public_names())))
