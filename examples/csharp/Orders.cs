// dotnet run -- DATA_FOLDER              stores what arrives in the folder "orders", until Ctrl-C
// dotnet run -- DATA_FOLDER "order 1"    submits a transaction
using System;
using System.IO;
using System.Net.Http;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Threading.Tasks;

static class Orders
{
    /// <summary>The node sends a line every ten seconds.</summary>
    static readonly TimeSpan MostSilence = TimeSpan.FromSeconds(30);

    static readonly HttpClient Node = new HttpClient { Timeout = TimeSpan.FromSeconds(60) };
    static string api;

    static async Task Main(string[] arguments)
    {
        string folder = arguments[0];
        JsonElement node = Parse(File.ReadAllText(Path.Combine(folder, "node.json")));
        string token = File.ReadAllText(Path.Combine(folder, "api.token")).Trim();
        api = node.GetProperty("api").GetString().TrimEnd('/') + "/api/v1";
        Node.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);

        if (arguments.Length > 1)
        {
            // Known bytes are answered with their first sequence, so a repetition is safe.
            JsonElement receipt = Parse(await Text(HttpMethod.Post, "/transactions", arguments[1]));
            Console.WriteLine("accepted " + receipt.GetProperty("hash").GetString());
            return;
        }
        Directory.CreateDirectory("orders");
        Console.WriteLine("ended: " + await Consume("orders"));
    }

    /// <summary>Stores deliveries until another program takes the name, or an operator removes it.</summary>
    static async Task<string> Consume(string name)
    {
        while (true)
        {
            try
            {
                string end = await Read(name);
                if (end != "lagged")
                {
                    return end;
                }
            }
            catch (Refused refused) when (refused.Code == "SUBSCRIBER_SUSPENDED")
            {
                // The node had to delete unread orders. An operator decides whether to go on without them.
                Console.Error.WriteLine("waiting for: sorcha-peer subscribers resume " + name);
                await Task.Delay(5000);
            }
            catch (Refused refused) when (refused.Code == "NOT_SENT")
            {
                // The node restarted, and sends the transaction again.
            }
            catch (Exception lost) when (lost is HttpRequestException || lost is IOException)
            {
                Console.Error.WriteLine("reading again: " + lost.Message);
                await Task.Delay(1000);
            }
        }
    }

    /// <summary>Reads from the cursor that the node keeps, and returns the reason of the stream's end.</summary>
    static async Task<string> Read(string name)
    {
        using (HttpResponseMessage answer = await Call(HttpMethod.Get, "/transactions/stream?after=0&subscriber=" + name))
        using (var lines = new StreamReader(await answer.Content.ReadAsStreamAsync()))
        {
            string kind = "";
            while (true)
            {
                Task<string> next = lines.ReadLineAsync();
                if (await Task.WhenAny(next, Task.Delay(MostSilence)) != next)
                {
                    throw new IOException("the node is silent");
                }
                string line = await next ?? throw new IOException("the node ended the stream");
                if (line.StartsWith("event: "))
                {
                    kind = line.Substring(7);
                }
                else if (line.StartsWith("data: ") && kind == "transaction")
                {
                    JsonElement row = Parse(line.Substring(6));
                    await Store(row.GetProperty("hash").GetString());
                    string cursor = "{\"sequence\":" + row.GetProperty("sequence").GetInt64() + "}";
                    await Text(HttpMethod.Post, "/subscribers/" + name + "/ack", cursor);
                }
                else if (line.StartsWith("data: "))
                {
                    return kind;
                }
            }
        }
    }

    /// <summary>Stores a transaction once, even if it comes again: its hash is the name of the file.</summary>
    static async Task Store(string hash)
    {
        byte[] order;
        try
        {
            using (HttpResponseMessage answer = await Call(HttpMethod.Get, "/transactions/" + hash))
            {
                order = await answer.Content.ReadAsByteArrayAsync();
            }
        }
        catch (Refused refused) when (refused.Code == "NOT_FOUND")
        {
            order = new byte[0];                        // no linked peer has the bytes
        }
        using (FileStream file = File.Create(Path.Combine("orders", hash)))
        {
            file.Write(order, 0, order.Length);
            file.Flush(true);                           // on the disk before the acknowledgement
        }
    }

    static async Task<string> Text(HttpMethod method, string path, string body)
    {
        using (HttpResponseMessage answer = await Call(method, path, body))
        {
            return await answer.Content.ReadAsStringAsync();
        }
    }

    /// <summary>Repeats a request until its outcome is known.</summary>
    static async Task<HttpResponseMessage> Call(HttpMethod method, string path, string body = null)
    {
        while (true)
        {
            TimeSpan pause = TimeSpan.FromSeconds(1);
            try
            {
                var request = new HttpRequestMessage(method, api + path);
                if (body != null)
                {
                    request.Content = new ByteArrayContent(Encoding.UTF8.GetBytes(body));
                }
                HttpResponseMessage answer = await Node.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
                if (answer.IsSuccessStatusCode)
                {
                    return answer;
                }
                int status = (int)answer.StatusCode;
                if (status < 500 && status != 408 && status != 429)
                {
                    throw new Refused(Parse(await answer.Content.ReadAsStringAsync()));
                }
                pause = answer.Headers.RetryAfter?.Delta ?? pause;
                answer.Dispose();
            }
            catch (Exception silence) when (silence is HttpRequestException || silence is IOException || silence is TaskCanceledException)
            {
                Console.Error.WriteLine("trying again: " + silence.Message);
            }
            await Task.Delay(pause);
        }
    }

    static JsonElement Parse(string json)
    {
        return JsonDocument.Parse(json).RootElement;
    }

    /// <summary>A final refusal: the same request is refused again.</summary>
    sealed class Refused : Exception
    {
        public string Code { get; }

        public Refused(JsonElement problem) : base(problem.GetProperty("detail").GetString())
        {
            Code = problem.GetProperty("code").GetString();
        }
    }
}
