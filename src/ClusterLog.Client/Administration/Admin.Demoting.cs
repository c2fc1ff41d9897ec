using ClusterLog.Client.Managing;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client;

public sealed partial class Admin
{
    /// <summary>
    /// Makes a topic read-only, for example because another site has taken it over. Writes fail with
    /// <see cref="ErrorCode.ReadOnlyMirror"/>, its queues deliver nothing, and no record expires. Needs Alter on the
    /// topic and feature level 32.
    /// </summary>
    /// <param name="name">The topic's name.</param>
    /// <param name="reason">One line of up to 500 characters, which refused clients see.</param>
    /// <param name="cancellationToken">Cancels the wait; the topic may still be demoted.</param>
    public Task DemoteTopicAsync(string name, string? reason = null, CancellationToken cancellationToken = default) =>
        SetDemotionAsync(name, string.IsNullOrWhiteSpace(reason) ? "no reason was given" : reason, cancellationToken);

    /// <summary>Makes a demoted topic writable again. Does nothing if it is writable.</summary>
    public Task UndoDemotionAsync(string name, CancellationToken cancellationToken = default) =>
        SetDemotionAsync(name, "", cancellationToken);

    private Task<DemoteTopicResponse> SetDemotionAsync(string name, string reason, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var call = new PinnedTopicCall<DemoteTopicRequest, DemoteTopicResponse>(
            _access, name, id => new(name, id, reason, _access.BrokerTimeoutMs));
        return _access.RetryAsync(call.AttemptAsync, cancellationToken);
    }
}
