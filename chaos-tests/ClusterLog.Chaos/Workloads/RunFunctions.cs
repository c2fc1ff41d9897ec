using System.Text.Json;

namespace ClusterLog.Chaos.Workloads;

/// <summary>
/// What a run's history has besides the operations of a log (produce, poll, seek, final, leader) and of registers (read, write):
/// <code>
/// begin   the settings; at the beginning
/// quiet   nothing more is produced; from then on until everything has its outcome
/// fail    a client gave up what it should go on with by itself; the key is who, the value why
/// handle  a member of the group has processed a run of records: {"epoch":3,"from":100,"next":180}
/// commit  it has committed an offset: {"epoch":3,"next":180}
/// lease   a worker has got records: [{"offset":100,"token":57,"value":301}]
/// ack, release, retry, reject, extend   it has said so of records, written alike; retry is what the client calls a failure
/// done    below which offset the queue calls everything done, in the end: 180
/// letters the dead letters of the partition, read after that: [{"offset":100,"token":0,"value":301}]
/// grow    the records' topic has this many partitions now: 5
/// audit   one reader's view of one transfer pipeline, see <see cref="Transfers.LedgerAudit"/>
/// gateway what one gateway confirmed and delivered, see <see cref="Gateways.GatewayAudit"/>
/// redis   what the Redis clients saw, see <see cref="Workloads.Redis.RedisAudit"/>
/// shares  what the share consumers were given, see <see cref="Kafka.ShareAudit"/>
/// reconnect    why a gateway's client moved to another broker
/// elections    how many there were after start-up: 0
/// generation   one lifetime of the re-created topics, see <see cref="Recreation.Generation"/>
/// </code>
/// </summary>
internal static class RunFunctions
{
    public const string Begin = "begin";
    public const string Quiet = "quiet";
    public const string Fail = "fail";
    public const string Handle = "handle";
    public const string Commit = "commit";
    public const string Lease = "lease";
    public const string Ack = "ack";
    public const string Release = "release";
    public const string Retry = "retry";
    public const string Reject = "reject";
    public const string Extend = "extend";
    public const string Done = "done";
    public const string Letters = "letters";
    public const string Grow = "grow";
    public const string Audit = "audit";
    public const string Gateway = "gateway";
    public const string Redis = "redis";
    public const string Shares = "shares";
    public const string Reconnect = "reconnect";
    public const string Elections = "elections";
    public const string Generation = "generation";

    /// <summary>Keys of registers whose writes are records of a compacted topic, and whose reads ask for the latest one.</summary>
    public const string RegisterPrefix = "register/";

    /// <summary>Keys of registers that the metadata keeps: 1 once a topic of that name has been created.</summary>
    public const string TopicPrefix = "topic/";

    /// <summary>How values are written and read.</summary>
    public static JsonSerializerOptions Format { get; } = new(JsonSerializerDefaults.Web);
}

/// <summary>Records of a partition that a member of the group has processed under one grant, one after the other.</summary>
/// <param name="Epoch">The grant's.</param>
/// <param name="From">The first offset.</param>
/// <param name="Next">The offset after the last.</param>
/// <param name="KafkaGroup">Null for the native group.</param>
internal sealed record HandledRun(long Epoch, long From, long Next, string? KafkaGroup = null);

/// <summary>An offset that a member has committed, or tried to.</summary>
/// <param name="Epoch">That of the partition's grant.</param>
/// <param name="Next">The first offset that is not processed.</param>
/// <param name="KafkaGroup">Null for the native group.</param>
internal sealed record CommittedOffset(long Epoch, long Next, string? KafkaGroup = null);

/// <summary>A record as work.</summary>
/// <param name="Offset">Where it is in its partition.</param>
/// <param name="Token">That of its lease; 0 for a dead letter.</param>
/// <param name="Value">Its number, see <see cref="Payload"/>.</param>
internal readonly record struct QueuedRecord(long Offset, long Token, long Value);
