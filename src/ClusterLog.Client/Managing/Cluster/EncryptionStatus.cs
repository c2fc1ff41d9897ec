using ClusterLog.Protocol.Security;

namespace ClusterLog.Client;

/// <summary>What a cluster still stores in plaintext or under an old key. Backups are not included.</summary>
/// <param name="State">The worst state of all brokers and topics.</param>
/// <param name="Brokers">All registered brokers, by id.</param>
/// <param name="Topics">All topics, by name.</param>
/// <param name="NextSteps">What to do or wait for, as sentences. Empty if the state is current.</param>
public sealed record EncryptionStatus(
    EncryptionState State,
    IReadOnlyList<BrokerEncryption> Brokers,
    IReadOnlyList<TopicEncryption> Topics,
    IReadOnlyList<string> NextSteps);

/// <summary>The encryption of one broker's disks.</summary>
/// <param name="Id">The broker's id.</param>
/// <param name="State">The worst state of its directories; unknown if it did not answer.</param>
/// <param name="MasterKeyId">The fingerprint of its master key; null if it has none or did not answer.</param>
/// <param name="Directories">The state of each data directory, by path.</param>
/// <param name="Error">Why it did not answer; otherwise null.</param>
public sealed record BrokerEncryption(
    int Id,
    EncryptionState State,
    string? MasterKeyId,
    IReadOnlyDictionary<string, EncryptionState> Directories,
    string? Error);

/// <summary>The encryption of one topic.</summary>
/// <param name="Name">Null if the caller may not describe the topic.</param>
/// <param name="Disks">The worst state of the brokers that have a replica.</param>
/// <param name="Objects">
/// The state in the object store; null unless the topic is tiered. Unknown while a partition's leader has not answered,
/// or replaced objects have yet to be deleted.
/// </param>
/// <param name="PlaintextObjects">Tiered objects that are not encrypted.</param>
/// <param name="OldKeyObjects">
/// Tiered objects whose data key may have been stored in plaintext or under an old master key.
/// </param>
/// <param name="BytesToRewrite">The size of both kinds.</param>
public sealed record TopicEncryption(
    string? Name,
    EncryptionState Disks,
    EncryptionState? Objects,
    long PlaintextObjects,
    long OldKeyObjects,
    long BytesToRewrite);
