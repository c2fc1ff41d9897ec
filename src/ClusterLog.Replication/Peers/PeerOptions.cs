using ClusterLog.Raft;
using ClusterLog.Replication.Foundation;
using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Storage.Foundation;

namespace ClusterLog.Replication.Peers;

/// <summary>How brokers talk to each other. Sizes are in bytes.</summary>
internal sealed record PeerOptions
{
    /// <summary>This broker's id; one of <see cref="Cluster"/>.</summary>
    public required int BrokerId { get; init; }

    /// <summary>Names a Raft group in messages.</summary>
    public Func<GroupId, string> NameOf { get; init; } = GroupNames.ByDirectory;

    /// <summary>The cluster's name; brokers of another name are refused. The same on every broker.</summary>
    public required string ClusterName { get; init; }

    /// <summary>
    /// The cluster's first members, this broker too; the ids must be the same on every broker. Empty on one that joins:
    /// <see cref="PeerMesh.Follow"/> tells it who the others are.
    /// </summary>
    public required IReadOnlyList<PeerAddress> Cluster { get; init; }

    /// <summary>These replace the addresses in <see cref="Cluster"/> and in the metadata.</summary>
    public IReadOnlyList<PeerAddress> Overrides { get; init; } = [];

    /// <summary>This broker's data directory, of which a removed broker is known; 0 where that does not matter.</summary>
    public long DirectoryId { get; init; }

    /// <summary>The feature levels that this broker speaks.</summary>
    public FeatureLevels Levels { get; init; } = FeatureLevel.Spoken;

    /// <summary>
    /// Differs from one start of a process to the next, so that two processes with the same id are told from one that
    /// has connected again.
    /// </summary>
    public required ulong Incarnation { get; init; }

    /// <summary>The largest frame sent or accepted: one append request, or one entry of the largest size. 32 MiB.</summary>
    public int PeerFrameBytesMax { get; init; } = 32 << 20;

    /// <summary>
    /// The most bytes that wait for one peer, 64 MiB by default. Entries wait in their logs long before that. When
    /// full, Raft messages to it are dropped and counted (Raft sends again), and requests fail.
    /// </summary>
    public long OutboundBytesMax { get; init; } = 64L << 20;

    /// <summary>
    /// What leader announcements, requests and their answers may take beyond <see cref="OutboundBytesMax"/>, 4 MiB by
    /// default. A peer for which an announcement finds no room even so is disconnected: it hears all at the next start.
    /// </summary>
    public long ControlBytesMax { get; init; } = 4L << 20;

    /// <summary>
    /// The most requests to one peer without an answer, and the most of a peer's requests in work. 1,024. When full, the
    /// next request fails at once.
    /// </summary>
    public int RequestsInFlightMax { get; init; } = 1024;

    /// <summary>How often each link is checked and pinged. 250 ms.</summary>
    public TimeSpan PingInterval { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>The shortest silence after which a peer can be suspected: half the election timeout. 500 ms.</summary>
    public TimeSpan SuspectAfterMin { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>A peer from which no byte came for this long is taken for dead; several ping intervals. 3 s.</summary>
    public TimeSpan SilenceMax { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>How long a TCP connection, and then the handshake over it, may each take. 3 s.</summary>
    public TimeSpan HandshakeTimeout { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>The wait before the first new attempt to connect; doubles from one to the next. 50 ms.</summary>
    public TimeSpan ReconnectDelayMin { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>The longest wait between attempts to connect; each is drawn from the upper half. 1 s.</summary>
    public TimeSpan ReconnectDelayMax { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How long the higher id of a pair waits to be dialed before each attempt of its own. 2 s.</summary>
    public TimeSpan DialBackDelay { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a broker that asks to be taken in waits for the answer. 15 s.</summary>
    public TimeSpan JoinTimeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>
    /// How long the link to a broker that has left is kept: that it is out is still to be told, and to be agreed on. 5 s.
    /// </summary>
    public TimeSpan FarewellTime { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Frames end with their checksums, to peers that can do it too. Only versions before that do not. True.</summary>
    public bool HasChecksums { get; init; } = true;

    /// <summary>The most accepted connections in their handshake. 64. Further ones replace silent ones.</summary>
    public int HandshakesMax { get; init; } = 64;

    /// <summary>Whether to compress records for a peer. Asked once per ping interval.</summary>
    public Func<ReplicaId, bool> CompressesFor { get; init; } = static _ => false;

    /// <summary>Checks the join token of peers; null if the broker has no token.</summary>
    public PeerAdmission? Admission { get; init; }

    /// <summary>Secures each dialed and accepted connection; null for plaintext.</summary>
    public IPeerTls? Tls { get; init; }
}
