using ClusterLog.Raft;
using ClusterLog.Replication.Shards;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Traces;
using ClusterLog.Simulation.Worlds;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Simulation.Network;

/// <summary>A message between replicas.</summary>
internal sealed class RaftFrame(World world, int from, int to, GroupId group, RaftMessage message)
    : Frame(world, from, to)
{
    protected override ulong Digest =>
        MessageDigest.Of(message) ^ (group.Value << 40);

    public override void Deliver(BrokerLife receiver) =>
        receiver.Post(group, new MessageWork(group, TakeIn(receiver.Mesh.Spares, receiver.Payloads)));

    public override string ToString() =>
        $"group {group}: {message.From} to {message.To}, {MessageText.Of(message)}";

    /// <summary>
    /// Each time that it arrives, it is made of the receiver's spares, and batches get its memory, as a connection of the product
    /// has it.
    /// </summary>
    private RaftMessage TakeIn(SpareMessages spares, PayloadMemory payloads)
    {
        var (sender, receiver, term) = message;
        switch (message)
        {
            case AppendRequest append:
                var request = AppendRequest.Of(
                    spares, sender, receiver, term, append.PreviousIndex, append.PreviousTerm, append.Commit, out var entries);
                entries.AddRange(append.Entries.Select(entry => TakeIn(payloads, entry)));
                return request;
            case AppendResponse response:
                return AppendResponse.Of(
                    spares, sender, receiver, term, response.Index, response.Rejected, response.HintIndex, response.HintTerm);
            default:
                return message;
        }
    }

    private static LogEntry TakeIn(PayloadMemory payloads, LogEntry entry)
    {
        if (entry.Kind != EntryKind.Data)
        {
            return entry;
        }

        var copy = payloads.Rent(entry.Payload.Length);
        entry.Payload.CopyTo(copy);
        return entry with { Payload = copy };
    }
}
