using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;

namespace ClusterLog.Gateways.Tests.Contract;

internal sealed class HttpDriver : IQueueDriver
{
    private readonly ContractUser _user;
    private readonly HttpClient _http;

    public HttpDriver(ContractUser user)
    {
        var login = Encoding.UTF8.GetBytes($"{user.Credentials.User}:{user.Credentials.Password}");
        (_user, _http) = (user, user.CreateHttpClient());
        _http.BaseAddress = new($"https://{user.Cluster.Brokers[0].HttpEndPoint}/api/v1/");
        _http.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(login));
    }

    public bool KeepsReleasedHandles => true;

    public bool ReportsOutdatedAcks => true;

    public async Task CreateAsync(string queue, string? deadLetterQueue = null)
    {
        var settings = new JsonObject
        {
            ["dead.letter.topic"] = deadLetterQueue ?? "none",
            ["failures.max"] = deadLetterQueue is null ? 0 : 5,
        };
        await PostAsync("topics", new { name = queue, config = new { cleanup = "acked" } });
        await PostAsync("subscriptions", new { name = queue, topic = queue, settings });
    }

    public Task SendAsync(string queue, string body) =>
        PostAsync($"topics/{queue}/records", new { records = new[] { new { value = body } } });

    public async Task<QueueMessage[]> ReceiveAsync(string queue, int messagesMax)
    {
        var request = new { limit = messagesMax, waitMs = (int)ContractUser.Patience.TotalMilliseconds };
        var items = (await PostAsync($"subscriptions/{queue}/receive", request))!["items"]!.AsArray();
        return [.. items.Select(one => new QueueMessage(queue, $"{one!["record"]!["value"]}", $"{one["receipt"]}"))];
    }

    public async Task<bool> TryAckAsync(QueueMessage message)
    {
        try
        {
            await PostAsync($"subscriptions/{message.Queue}/ack", new { receipts = new[] { message.Handle } });
            return true;
        }
        catch (HttpRequestException error) when (error.StatusCode == HttpStatusCode.Conflict)
        {
            return false;
        }
    }

    public Task ReleaseAsync(QueueMessage message) => NackAsync([message], "release");

    public Task RejectAsync(QueueMessage[] messages) => NackAsync(messages, "reject");

    public async Task<(long Ready, long? InFlight)> CountAsync(string queue)
    {
        var partition = (await DescribeAsync(queue))["partitions"]![0]!;
        return ((long)partition["ready"]!, (long)partition["inFlight"]!);
    }

    public async Task<long> CountDeadLettersAsync(string queue, string deadLetterQueue) =>
        (long?)(await DescribeAsync(queue))["deadLetters"] ?? -1;

    public Task RedriveAsync(string queue, string deadLetterQueue) =>
        PostAsync($"subscriptions/{queue}/dead-letters/redrive", new { });

    public async Task RouteAsync(string source, string queue)
    {
        await PostAsync("exchanges", new { name = source, type = "fanout" });
        await PostAsync("bindings", new { source, destination = queue });
    }

    public bool IsAccessDenied(Exception error) =>
        error is HttpRequestException { StatusCode: HttpStatusCode.Forbidden };

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return ValueTask.CompletedTask;
    }

    private Task<JsonNode?> NackAsync(QueueMessage[] messages, string action) => PostAsync(
        $"subscriptions/{messages[0].Queue}/nack",
        new { receipts = messages.Select(static one => one.Handle), action });

    private async Task<JsonNode> DescribeAsync(string queue) =>
        (await _http.GetFromJsonAsync<JsonNode>($"subscriptions/{queue}", _user.Token))!;

    private async Task<JsonNode?> PostAsync(string path, object body)
    {
        using var response = await _http.PostAsJsonAsync(path, body, _user.Token);
        var text = await response.Content.ReadAsStringAsync(_user.Token);
        if (!response.IsSuccessStatusCode)
        {
            throw new HttpRequestException($"{path}: {text}", null, response.StatusCode);
        }

        return text.Length > 0 ? JsonNode.Parse(text) : null;
    }
}
