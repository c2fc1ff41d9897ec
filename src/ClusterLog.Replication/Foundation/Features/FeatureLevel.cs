namespace ClusterLog.Replication.Foundation.Features;

/// <summary>
/// What all brokers of a cluster can do together, as a number that only rises: the metadata's leader raises it when every
/// broker speaks the next one. What a level brings is written, to the metadata's log, to states and to peers, only from that
/// level on, so that a broker of an earlier version never meets what it cannot read. How versions are compatible beyond that
/// is in docs/operations/upgrading.md.
/// <code>
/// level  brings
/// 1      what brokers can that know no levels: no more than what was there before
/// 2      brokers join and leave: the cluster has an id (metadata commands 21 to 24, and the cluster in the metadata's state);
///        the level itself (command 45, and the level in states)
/// 3      max.record.bytes, and a durability that changes (commands 40 and 41; partition command 4; what they leave in states)
/// 4      consumer groups: topics of the brokers' own, whose partitions hold commands that only such brokers read
/// 5      compressed record batches
/// 6      data directories whose segments name records that stay in files of the write-ahead log
/// 7      subscriptions (metadata commands 50 to 52; partition command 5; what they leave in states)
/// 8      record batches with a delivery block, and subscriptions that sort and filter records
/// 9      message ids; limits of depth; subscriptions on patterns of topics, and ones that are sought
/// 10     queues remember why records have failed before, for their dead letters
/// 11     more than 32 subscriptions to a topic; topics with overflow=drop-oldest; tokens by group for all new subscriptions;
///        cleanup=acked frees records behind those that are not done
/// 12     records that come again keep their priority (in leases, and in the runs of states)
/// 13     in.flight.max counts leased records alone (in leases)
/// 14     topic id checks and resize flags (metadata commands 60 and 66); the file CLUSTER; append times and expiry (partition
///        commands 11 and 12); isolated leases; added partitions in group plans; partition probes between peers
/// 15     users, ACLs and quotas (metadata commands 70 to 79, and their state); the audit topic
/// 16     Kafka clients: classic groups, deleted offsets and leader epochs of offsets (coordinator commands 9 to 13, and their state);
///        brokers' Kafka addresses; segment.bytes
/// 17     transactions: their coordinators, markers, commands 20 and 21 of partitions and group coordinators, and ACLs on transactional ids
/// 18     tiered storage, online backup and restore, and recovery from a lost majority
/// 19     the catalog, record expiry, temporary topics, push subscriptions and access keys
/// 20     followers serve fetches; partitions remember more large batches of a producer
/// 21     evicted producers continue (partition command 42); archived transactional ids (transaction verb 9); more
///        aborted ranges; append times in imports; token epochs of subscriptions; peer questions 20 to 28; snapshots
///        in parts
/// 22     tokens that outlast a release, key batches, the verb Return and redrive priorities (in queue changes and
///        runs); offsets without records (partition command 64, and its state); checked targets of catalog entries;
///        routing tickets; redrive jobs
/// 23     tenants; master key ids of tiered objects (partition command 67)
/// 24     large records, and peer frames in parts; broker sessions (in the catalog, leases and runs); AMQP streams,
///        policies and exchange types; a queue altered with its entries (metadata command 135); new SNS attributes
/// 25     Kafka's topic settings; share groups; the range assignor, and groups that change their protocol
/// 26     batches stored in Kafka's record format; the limit of replicas per broker
/// 27     bundles of Raft messages between peers; paused subscriptions and groups
/// 28     the schema registry, ACLs on subjects, and schema validation on topics
/// 29     links and mirror topics
/// 30     record ids; hidden records; pending records with named consumers; channels
/// 31     backoff after an expired lease; further state of the stream gateways
/// 32     demoted topics; what a link stores about failovers and deleted topics; Kafka's transaction version 2
///        (transaction verbs 10 to 12); trims in transactions (partition command 115); conditional deletions; share
///        groups on compacted topics, and their isolation level; the topics of exchanges and SNS topics; peer questions
///        107 and 108
/// 33     remote.log.copy.disable=true on a tiered topic. Peer questions 110 to 112 go to any broker that supports it
/// 34     idle producers are evicted when a broker remembers too many (partition command 116)
/// 35     growing a topic in key order (metadata command 231, group command 64, peer question 113)
/// 36     keys, message ids and mirrors follow a growth (splits in metadata command 181; peer questions 114 to 116)
/// 37     disputed replicas (metadata commands 232 to 235; peer question 117), and the reasons of moves that wait
/// 38     dead letters in batches; retired queues (peer question 118); replicated exceptions and changes of delays
///        (queue changes 118 and 123); redrives of groups; parking without a dead-letter topic; retry policies
/// 39     the settings ordered.growth, compaction.scope, holds.redriven and consumer.parents.first; growth fences
///        (partition command 124); members that keep key order; held keys (peer question 119); a full queue refuses a
///        broker's batch that would exceed its limit
/// 40     the setting leader.racks, and brokers' leader racks; leaders avoid slow links (peer questions 125 and 126)
/// 41     chained and offered transactions (transaction verbs 13 to 15, their state, and withdrawals)
/// 42     deferred outcomes (transaction verb 16, and its state); the receive ids of leases and runs
/// 43     the owners of leases and runs
/// 44     the names of deleted topics, and the leader epochs of re-created ones
/// 45     seeks keep the unsent dead letters of the records that they skip
/// </code>
/// A new level needs a line here, a constant below and a new <see cref="Spoken"/>. The metadata commands that it adds
/// name it in their <c>[Command]</c> attribute.
/// </summary>
internal static class FeatureLevel
{
    /// <summary>Where every cluster begins, and what a broker speaks that announces nothing.</summary>
    public const int First = 1;

    /// <summary>From here on brokers join and leave.</summary>
    public const int Joining = 2;

    /// <summary>From here on topics have max.record.bytes, and their durability changes.</summary>
    public const int Settings = 3;

    /// <summary>From here on there are consumer groups.</summary>
    public const int Groups = 4;

    /// <summary>
    /// From here on batches may be compressed: an earlier version stores and serves them, but could not compact them, nor find
    /// their keys.
    /// </summary>
    public const int Compression = 5;

    /// <summary>
    /// From here on records may stay where the write-ahead log put them: a broker that went back to an earlier version could not
    /// read its own disk.
    /// </summary>
    public const int RecordsInWal = 6;

    /// <summary>From here on topics have subscriptions, whose queues are part of the partitions.</summary>
    public const int Queues = 7;

    /// <summary>From here on records may say when, how urgently and to whom they are to be delivered as work.</summary>
    public const int Deliveries = 8;

    /// <summary>From here on records have message ids, queues have limits, and a subscription seeks, and takes patterns of topics.</summary>
    public const int QueueControl = 9;

    /// <summary>From here on queues keep the reasons of earlier failures: a replica that did not would have another state.</summary>
    public const int Reasons = 10;

    /// <summary>From here on the metadata takes what it has refused before, such as a topic's 33rd subscription.</summary>
    public const int WideQueues = 11;

    /// <summary>From here on outstanding records have a priority: a replica that forgot it would lease other ones.</summary>
    public const int KeptPriorities = 12;

    /// <summary>From here on a lease says how many records may be with workers: a replica that skipped that would lease more.</summary>
    public const int LeasedLimit = 13;

    /// <summary>Enables the replicated state that guards against silent loss: see level 14 in the table above.</summary>
    public const int Safeguards = 14;

    /// <summary>Enables the replicated security state.</summary>
    public const int Security = 15;

    /// <summary>Enables the replicated state that Kafka clients need.</summary>
    public const int Kafka = 16;

    /// <summary>Enables transactions.</summary>
    public const int Transactions = 17;

    /// <summary>Enables tiered storage, backups and recovery from a lost majority.</summary>
    public const int ObjectStorage = 18;

    /// <summary>Enables the replicated state that the AMQP and AWS gateways need.</summary>
    public const int Gateways = 19;

    /// <summary>Enables follower fetches and a wider produce window, which clients can rely on only if every replica has them.</summary>
    public const int Distance = 20;

    /// <summary>Enables the replicated state that keeps a cluster running when a resource runs out.</summary>
    public const int Resilience = 21;

    /// <summary>
    /// Enables the replicated state for dispatch, settlement, redrive and routes that all protocols share.
    /// </summary>
    public const int QueueModel = 22;

    /// <summary>Enables tenants, and the replicated state for re-encrypting stored data.</summary>
    public const int Tenants = 23;

    /// <summary>Enables large records, and the replicated state that RabbitMQ and SQS applications rely on.</summary>
    public const int Compatibility = 24;

    /// <summary>Enables the replicated state for Kafka's topic settings, admin tools and share groups.</summary>
    public const int KafkaTools = 25;

    /// <summary>Enables batches stored in Kafka's record format, and the replica limit per broker.</summary>
    public const int KafkaBatches = 26;

    /// <summary>Enables peer frames with many Raft messages, and the replicated state for operators' tools.</summary>
    public const int Operations = 27;

    /// <summary>Enables the schema registry and schema validation.</summary>
    public const int Schemas = 28;

    /// <summary>Enables links to other clusters, and their mirror topics.</summary>
    public const int Links = 29;

    /// <summary>Enables record ids, hidden records, pending records with named consumers, and channels.</summary>
    public const int Streams = 30;

    /// <summary>Enables backoff after an expired lease, and further replicated state for the stream gateways.</summary>
    public const int StreamLifecycle = 31;

    /// <summary>
    /// Enables demoted topics, the replicated state for failovers and the way back, and further rules of the front
    /// ends: see level 32 in the table above.
    /// </summary>
    public const int Failover = 32;

    /// <summary>Enables turning off the uploads of a tiered topic.</summary>
    public const int TieringOff = 33;

    /// <summary>Enables evicting idle producers before a partition's table is full.</summary>
    public const int ProducerBudget = 34;

    /// <summary>Enables adding partitions that wait for their parents.</summary>
    public const int OrderedGrowth = 35;

    /// <summary>Enables lookups, compaction and message ids across a growth. No growth begins below it.</summary>
    public const int KeyedGrowth = 36;

    /// <summary>Enables the replicated state of repairs and moves: see level 37 in the table above.</summary>
    public const int SafeRepair = 37;

    /// <summary>Enables the replicated state of dead letters and delays: see level 38 in the table above.</summary>
    public const int Letters = 38;

    /// <summary>Enables the replicated state of exact growths: see level 39 in the table above.</summary>
    public const int ExactGrowth = 39;

    /// <summary>Enables leader racks, and brokers that give up their leaderships because of slow links.</summary>
    public const int LeaderRacks = 40;

    /// <summary>Enables commits that open the producer's next transaction.</summary>
    public const int ChainedTransactions = 41;

    /// <summary>Enables deferred outcomes of transactions, and returning the leases of unanswered receives.</summary>
    public const int LostAnswers = 42;

    /// <summary>Enables storing which user holds a lease.</summary>
    public const int OwnedLeases = 43;

    /// <summary>Enables Kafka leader epochs that rise when a topic is re-created.</summary>
    public const int TopicEpochs = 44;

    /// <summary>Enables seeks that keep the unsent dead letters of the records that they skip.</summary>
    public const int SkippedLetters = 45;

    /// <summary>What this program speaks.</summary>
    public static FeatureLevels Spoken { get; } = new(First, SkippedLetters);
}
