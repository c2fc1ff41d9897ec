using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>
/// The generated codec of an internal <see cref="WireRecordAttribute"/> record. It leaves the array header to the
/// caller, because a message's body shares its array with the frame's header.
/// </summary>
internal interface IWireFields<TSelf>
    where TSelf : IWireFields<TSelf>
{
    /// <summary>The fewest values that a valid array has.</summary>
    static abstract int RequiredFieldCount { get; }

    /// <summary>
    /// Reads the next <paramref name="count"/> values, and skips those that this version does not know. It does not
    /// throw for any input: the reader keeps the first failure.
    /// </summary>
    static abstract TSelf ReadFields(ref WireReader reader, int count);

    /// <summary>How many values <see cref="WriteFields"/> writes.</summary>
    int CountFields();

    void WriteFields(ref WireWriter writer);
}
