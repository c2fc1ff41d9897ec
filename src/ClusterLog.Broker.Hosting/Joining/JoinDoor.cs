using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Peers;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Hosting.Joining;

/// <summary>
/// Where strangers ask a member to be taken into the cluster: checks that they know the token, has them registered, and
/// tells them who they are and where the others are. Safe for use by many threads.
/// </summary>
/// <param name="options">Whose door it is.</param>
/// <param name="token">What strangers must know; empty where nobody is let in.</param>
internal sealed class JoinDoor(
    PeerOptions options, string token, IMetadataGroup group, MetadataService metadata, ILogger logger)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>Answers with a <see cref="PeerJoined"/> or a <see cref="PeerRefused"/>.</summary>
    public async Task<object> AnswerAsync(PeerJoin join, CancellationToken cancellationToken)
    {
        if (RefuseStranger(join) is { } refused)
        {
            logger.JoinRefused(join.Broker.BrokerId, join.Broker.PeerAddress, refused.Reason);
            return refused;
        }

        try
        {
            var incarnation = await metadata.JoinBrokerAsync(join.Broker, Timeout, cancellationToken);
            var snapshot = group.Snapshot;
            logger.JoinGranted(join.Broker.BrokerId, join.Broker.PeerAddress, incarnation);
            return new PeerJoined(
                snapshot.ClusterId,
                incarnation,
                PeerMembership.Join(snapshot.Founders),
                KnownMembers.Write(snapshot));
        }
        catch (BrokerException error)
        {
            logger.JoinRefused(join.Broker.BrokerId, join.Broker.PeerAddress, error.Message);
            return new PeerRefused(error.Message.TrimEnd('.')) { IsFinal = !error.IsTransient };
        }
    }

    private PeerRefused? RefuseStranger(PeerJoin join)
    {
        if (join.ProtocolVersion != PeerHello.CurrentVersion)
        {
            return Final(
                $"broker {options.BrokerId} uses peer protocol version {PeerHello.CurrentVersion}, but broker "
                + $"{join.Broker.BrokerId} uses version {join.ProtocolVersion}");
        }

        if (join.ClusterName != options.ClusterName)
        {
            return Final(
                $"broker {options.BrokerId} belongs to cluster '{options.ClusterName}', but broker "
                + $"{join.Broker.BrokerId} is configured for cluster '{PrintableText.Shorten(join.ClusterName)}'");
        }

        if (token.Length == 0)
        {
            return Final($"broker {options.BrokerId} does not accept new brokers: it has no JoinToken");
        }

        var expected = JoinToken.Prove(
            token, join.ClusterName, join.Broker.BrokerId, join.Broker.DirectoryId, join.Broker.PeerAddress);
        if (!JoinToken.IsSame(join.Proof.Span, expected))
        {
            return Final(
                $"the JoinToken of broker {join.Broker.BrokerId} does not match that of broker {options.BrokerId}");
        }

        return group.Snapshot.ClusterId == 0
            ? new PeerRefused(
                $"the cluster of broker {options.BrokerId} has no id yet: it gets one once all founding brokers have "
                + "started with a version that supports joining")
            : null;
    }

    private static PeerRefused Final(string reason) => new(reason) { IsFinal = true };
}
