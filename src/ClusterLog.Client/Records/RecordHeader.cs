using System.Text;
using ClusterLog.Client.Records;

namespace ClusterLog.Client;

/// <summary>A name-value pair attached to a record.</summary>
/// <param name="Name">
/// The name, which must be unique within a record unless the producer sets <c>AllowDuplicateHeaders</c>.
/// </param>
/// <param name="Value">The value, or null.</param>
public readonly record struct RecordHeader(string Name, ReadOnlyMemory<byte>? Value)
{
    /// <summary>Creates a header whose value is an array. A null array means no value.</summary>
    public RecordHeader(string Name, byte[]? Value)
        : this(Name, NullBytes.Of(Value))
    {
    }

    /// <summary>
    /// Creates a header with a UTF-8 text value. Read it with <see cref="ConsumedRecords.GetHeader"/>.
    /// </summary>
    public static RecordHeader Text(string name, string value) => new(name, Encoding.UTF8.GetBytes(value));
}
