using System.Globalization;
using ClusterLog.Client;

namespace ClusterLog.Gateways.Queues;

/// <summary>Everything that settles a lease, so that any broker can. It is not signed: the leader checks the token and the user.</summary>
internal static class Receipt
{
    public static string Of(string subscription, LeasedRecord leased) => OpaqueText.Encode(
        $"{subscription}/{leased.Record.Partition}/{leased.Record.TopicId:N}/{leased.Record.Offset}/{leased.Token}/{leased.Failures}");

    /// <summary>Null unless it is a receipt of this subscription. Tokens of different subscriptions can be equal.</summary>
    public static LeasedRecord? Parse(string subscription, string receipt) =>
        OpaqueText.Decode(receipt)?.Split('/') is [var owner, [_, ..] topic, var partitionText, var idText, var offsetText, var tokenText, var failuresText]
        && owner == subscription
        && int.TryParse(partitionText, NumberStyles.None, CultureInfo.InvariantCulture, out var partition)
        && Guid.TryParseExact(idText, "N", out var topicId)
        && long.TryParse(offsetText, NumberStyles.None, CultureInfo.InvariantCulture, out var offset) && offset < long.MaxValue
        && long.TryParse(tokenText, CultureInfo.InvariantCulture, out var token)
        && int.TryParse(failuresText, NumberStyles.None, CultureInfo.InvariantCulture, out var failures)
            ? new(new(new(topic, partition), new(offset), default, null, null, []) { TopicId = topicId }, token, 0, failures)
            : null;
}
