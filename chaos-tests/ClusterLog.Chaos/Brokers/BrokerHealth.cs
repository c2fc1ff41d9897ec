using System.Text.Json;

namespace ClusterLog.Chaos.Brokers;

/// <summary>What a broker says of itself at <c>/health/ready</c>.</summary>
internal sealed record BrokerHealth(bool IsReady, IReadOnlyList<string> Reasons, BrokerHealth.Counts? Partitions)
{
    private static readonly JsonSerializerOptions Format = new(JsonSerializerDefaults.Web);

    /// <summary>What is not as it should be, in words; null where all is.</summary>
    public string? Complaint => !IsReady ? $"is not ready: {string.Join("; ", Reasons)}"
        : Partitions is not { } counts ? "does not tell of its partitions"
        : counts.WithoutLeader + counts.UnderReplicated + counts.CatchingUp + counts.Failed + counts.Lost > 0 ? $"has {counts}"
        : null;

    /// <summary>Asks a broker; null where it does not answer.</summary>
    public static async Task<BrokerHealth?> AskAsync(HttpClient http, BrokerPlace place, bool usesTls, CancellationToken cancellationToken)
    {
        try
        {
            using var response = await http.GetAsync(new Uri($"{(usesTls ? "https" : "http")}://{place.Http}/health/ready"), cancellationToken);
            var body = await response.Content.ReadAsStringAsync(cancellationToken);
            return JsonSerializer.Deserialize<BrokerHealth>(body, Format)! with { IsReady = response.IsSuccessStatusCode };
        }
        catch (Exception e) when (e is HttpRequestException or JsonException
            || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return null;
        }
    }

    /// <summary>Its replicas, counted.</summary>
    internal sealed record Counts(int Led, int WithoutLeader, int UnderReplicated, int CatchingUp, int Failed, int Lost);
}
