using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using static ClusterLog.Broker.Tests.Replication.Peers.PeerSamples;

namespace ClusterLog.Broker.Tests.Replication.Peers.Flow;

public sealed class FairQueueTests
{
    [Fact]
    public void Take_OfRandomFramesAndPartSizes_DeliversEachGroupWholeAndInOrder()
    {
        for (var seed = 0; seed < 60; seed++)
        {
            var random = new Random(seed);
            using var queue = new FairQueue(FeatureLevel.Spoken.Highest, static _ => { });
            var sent = Enumerable.Range(0, 4).Select(static _ => new Queue<RaftMessage>()).ToArray();
            var (frames, snapshots) = (new FrameJoiner(payloads: null), new SnapshotJoiner());
            for (var left = 30; left > 0 || !queue.IsEmpty;)
            {
                queue.WholeBytesMax = random.Next(200_000);
                if (left > 0 && (queue.IsEmpty || random.Next(3) == 0))
                {
                    var (group, message) = (random.Next(sent.Length), RandomMessage(random));
                    sent[group].Enqueue(message);
                    queue.Add(new(new((ulong)group), message, PeerFrameWriter.SizeBound(message)));
                    left--;
                }
                else if (Join(queue.Take(), frames, snapshots) is var (group, received))
                {
                    AssertSame(sent[group.Value].Dequeue(), received);
                }
            }

            Assert.All(sent, Assert.Empty);
        }
    }

    [Fact]
    public void Take_ForAPeerThatCannotJoinParts_GivesFramesWhole()
    {
        using var queue = new FairQueue(FeatureLevel.Compatibility - 1, static _ => { }) { WholeBytesMax = 10_000 };
        var append = ModelLink.Append(100_000);
        queue.Add(new(new(1), append, PeerFrameWriter.SizeBound(append)));

        Assert.Same(append, queue.Take().Content);
    }

    [Fact]
    public void Take_BesideEndlessSmallFrames_StillSendsALargeOne()
    {
        var isSent = false;
        using var queue = new FairQueue(FeatureLevel.Spoken.Highest, _ => isSent = true) { WholeBytesMax = 10_000 };
        queue.Add(new(new(1), ModelLink.Append(100_000), 100_000));
        for (var smallBytes = 0; smallBytes < 120_000 && !isSent;)
        {
            queue.Add(new(new(2), ModelLink.Append(100), 100));
            while (queue.Take().Content is FramePart)
            {
            }

            smallBytes += 100;
        }

        Assert.True(isSent);
    }

    private static RaftMessage RandomMessage(Random random)
    {
        if (random.Next(4) > 0)
        {
            return RandomAppend(random, random.Next(1, 9), random.Next(2) == 0 ? 700 : 60_000);
        }

        var state = random.GetItems<byte>([1, 2, 3], random.Next(3) * random.Next(100_000));
        var snapshot = new RaftSnapshot(new(1), new(1), 0, null, state);
        return new InstallSnapshotRequest(new(1), new(2), new(1), snapshot);
    }

    private static (GroupId, RaftMessage)? Join(OutboundFrame frame, FrameJoiner frames, SnapshotJoiner snapshots)
    {
        switch (frame.Content)
        {
            case SnapshotPart part:
                Assert.Null(snapshots.Add(part));
                return null;
            case InstallSnapshotRequest install:
                return (frame.Group, snapshots.Complete(install));
            case FramePart part:
                Assert.Null(frames.Add(part, out var whole));
                return whole.IsEmpty
                    ? null
                    : (frame.Group, (RaftMessage)PeerFrameReader.Read(new(whole), From, To, out _, out _)!);
            default:
                return (frame.Group, (RaftMessage)frame.Content);
        }
    }
}
