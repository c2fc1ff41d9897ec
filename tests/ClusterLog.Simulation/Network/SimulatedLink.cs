using ClusterLog.Raft;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;
using ClusterLog.Replication.Peers.Flow;
using ClusterLog.Simulation.Brokers;
using ClusterLog.Simulation.Worlds;

namespace ClusterLog.Simulation.Network;

/// <summary>
/// One direction of a connection with a bandwidth. Raft's messages pass the product's send queue and flow control, and
/// then a buffer without a limit, as on a bad network. The network adds its latency and faults after that.
/// </summary>
internal sealed class SimulatedLink : IDisposable
{
    private readonly World _world;
    private readonly (int From, int To) _ends;
    private readonly Action<GroupId, RaftMessage> _carry;
    private readonly PeerOutbound _outbound;
    private readonly LinkSender _sender;
    private readonly FrameJoiner _frames = new(payloads: null);
    private readonly SnapshotJoiner _snapshots = new();
    private long _freeAt;

    /// <param name="carry">Takes a message that has passed the bandwidth.</param>
    public SimulatedLink(World world, int from, int to, Action<GroupId, RaftMessage> carry)
    {
        (_world, _ends, _carry) = (world, (from, to), carry);
        _outbound = new PeerOutbound(world.Settings.LinkQueueBytes, controlBytesMax: 1 << 20);
        _sender = new LinkSender(_outbound, FeatureLevel.Spoken.Highest, FrameJoiner.FrameBytesMax);
    }

    public LinkRoom Room => _outbound.Room;

    /// <summary>Takes a message that refers to no pooled memory, or other content.</summary>
    public void Send(GroupId group, object content)
    {
        var frame = new OutboundFrame(group, content, PeerFrameWriter.SizeBound(content));
        _outbound.TryAdd(frame, isControl: content is not RaftMessage);
        do
        {
            _sender.Collect(_world.Now);
            for (var i = 0; i < _sender.Ready.Count; i++)
            {
                Transmit(_sender.Ready[i]);
            }

            _sender.OnWritten();
        }
        while (_sender.HasMore);
    }

    /// <summary>A mark or an echo has come over the opposite direction.</summary>
    public void Receive(object content) => Send(default, content switch
    {
        PeerEcho echo => new ReceivedEcho(echo, _world.Now),
        _ => new PeerEcho(((PeerPing)content).Mark!.Value, _world.Now),
    });

    public void Dispose()
    {
        _outbound.Close();
        _sender.Dispose();
    }

    private void Transmit(in OutboundFrame frame)
    {
        var duration = frame.SizeBytes * WorldSettings.Second / _world.Settings.LinkBytesPerSecond;
        _freeAt = Math.Max(_freeAt, _world.Now) + duration;
        var (group, sender) = (frame.Group, _world.Broker(_ends.From).Life);
        if (Join(frame.Content) is not { } content)
        {
            return;
        }

        _world.At(_freeAt, new ScheduledAction(() =>
        {
            if (_outbound.IsClosed || sender is not { IsDead: false })
            {
                return;
            }

            if (content is RaftMessage message)
            {
                _carry(group, message);
            }
            else
            {
                _world.Network.Send(new FlowFrame(_world, _ends.From, _ends.To, content));
            }
        }));
    }

    /// <summary>What arrives with a frame; null for a part that is not the last.</summary>
    private object? Join(object content)
    {
        ReadOnlyMemory<byte> whole = default;
        var fault = content switch
        {
            SnapshotPart part => _snapshots.Add(part),
            FramePart part => _frames.Add(part, out whole),
            _ => null,
        };
        if (fault is not null)
        {
            throw new ViolationException("wire-format", fault);
        }

        return content switch
        {
            InstallSnapshotRequest install => _snapshots.Complete(install),
            FramePart when !whole.IsEmpty =>
                PeerFrameReader.Read(new(whole), new(_ends.From), new(_ends.To), out _, out _),
            FramePart or SnapshotPart => null,
            _ => content,
        };
    }

    private sealed class FlowFrame(World world, int from, int to, object content) : Frame(world, from, to)
    {
        protected override ulong Digest => 17;

        public override void Deliver(BrokerLife receiver) => receiver.Mesh.LinkTo(From)?.Receive(content);

        public override string ToString() => content is PeerEcho ? "echo" : "mark";
    }
}
