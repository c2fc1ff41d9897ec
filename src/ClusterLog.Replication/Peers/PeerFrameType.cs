namespace ClusterLog.Replication.Peers;

/// <summary>
/// The frames between brokers. Each is a length (u32, little-endian, itself not counted) and a MessagePack array whose
/// first element is the type. A reader skips fields that it does not know; fewer than it knows are malformed, and so is
/// an unknown type: versions of the protocol are told apart by Hello. Where both Hellos have checksums, each frame behind
/// them has its own (<see cref="PeerFrameChecksum"/>).
/// <code>
///  0 Hello            [0, protocolVersion, clusterName, founderIds "1,2,3", brokerId, incarnation, clusterId?, directoryId?,
///                      levelLowest?, levelHighest?, clusterLevel?, clusterLevelSince?, hasChecksums?, proof?]
///  1 Refused          [1, reason, isFinal?]
///  2 Ping             [2, position?, inFlight?, sentAt?]            with these three, it is a mark
///  3 Leaders          [3, [[group, term, leader] ...]]
///  4 Request          [4, correlationId, body bin]
///  5 Response         [5, correlationId, error str|nil, body bin]
///  6 Join             [6, protocolVersion, clusterName, proof bin, brokerId, clientHost, clientPort, peerAddress,
///                      httpAddress, version, directoryId, rack]      in the place of Hello, by one who is no member yet
///  7 Joined           [7, clusterId, incarnation, founderIds "1,2,3", members "1=host:port,..."]
///  8 FenceQuery       [8, brokerId, clusterId, directoryId]          instead of Hello; answered by Refused
///  9 SnapshotPart     [9, totalBytes, position, bytes bin]           the state of the next InstallSnapshot without one
/// 10 FramePart        [10, totalBytes, position, bytes bin]          of a large frame, without length and checksums
/// 11 Bundle           [11, messages bin]                            Raft messages, each a bin of its frame's array
/// 12 Echo             [12, position, inFlight, sentAt, receivedAt]  the answer to a mark
/// 13 Compressed       [13, type, length, zstd bin]                  a frame without length and checksums
/// 16 PreVoteRequest   [16, raft.., lastIndex, lastTerm]
/// 17 PreVoteResponse  [17, raft.., granted]
/// 18 VoteRequest      [18, raft.., lastIndex, lastTerm, isTransfer]
/// 19 VoteResponse     [19, raft.., granted]
/// 20 AppendRequest    [20, raft.., previousIndex, previousTerm, commit,
///                      [[index, term, kind, baseOffset, offsetCount, maxTimestamp, payload bin] ...]]
/// 21 AppendResponse   [21, raft.., index, rejected, hintIndex, hintTerm]
/// 22 HeartbeatRequest [22, raft.., commit, round, quiet]
/// 23 HeartbeatResponse[23, raft.., round, quiet]
/// 24 TimeoutNow       [24, raft..]
/// 25 InstallSnapshot  [25, raft.., index, term, nextOffset, [index, configuration bin]|nil, state bin]
/// 26 ReadIndexRequest [26, raft.., context]
/// 27 ReadIndexResponse[27, raft.., context, index, refused]
/// </code>
/// <c>raft..</c> stands for the four fields that every Raft message has: <c>group, fromIncarnation, toIncarnation,
/// term</c>. Sender and receiver are the replicas of these incarnations on the two brokers of the connection.
/// </summary>
internal enum PeerFrameType : byte
{
    Hello = 0,
    Refused = 1,
    Ping = 2,
    Leaders = 3,
    Request = 4,
    Response = 5,
    Join = 6,
    Joined = 7,
    FenceQuery = 8,
    SnapshotPart = 9,
    FramePart = 10,
    Bundle = 11,
    Echo = 12,
    Compressed = 13,
    PreVoteRequest = 16,
    PreVoteResponse = 17,
    VoteRequest = 18,
    VoteResponse = 19,
    AppendRequest = 20,
    AppendResponse = 21,
    HeartbeatRequest = 22,
    HeartbeatResponse = 23,
    TimeoutNow = 24,
    InstallSnapshot = 25,
    ReadIndexRequest = 26,
    ReadIndexResponse = 27,
}
