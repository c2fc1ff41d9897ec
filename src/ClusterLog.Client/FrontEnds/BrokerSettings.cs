using ClusterLog.Client.Managing;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Reports;

namespace ClusterLog.Client.FrontEnds;

/// <summary>The settings that one broker runs with.</summary>
/// <param name="Settings">Null if it did not answer.</param>
/// <param name="Error">Why it did not.</param>
internal sealed record BrokerSettings(int Broker, IReadOnlyList<BrokerSetting>? Settings, string? Error)
{
    /// <summary>Asks every broker. Needs DescribeConfigs on the cluster.</summary>
    public static async Task<BrokerSettings[]> ReadAsync(ClusterLogClient client, CancellationToken cancellationToken)
    {
        var answers = await client.Access.RetryAsync(
            token => BrokerAnswers.CollectAsync<DescribeSettingsRequest, DescribeSettingsResponse>(
                client.Access, new(), BrokerAnswers.PollTimeout, token),
            cancellationToken).ConfigureAwait(false);
        return [.. answers.Select(static one => new BrokerSettings(one.Broker, one.Response?.Settings, one.Error))];
    }
}
