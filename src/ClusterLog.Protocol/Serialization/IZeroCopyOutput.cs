using System.Buffers;

namespace ClusterLog.Protocol.Serialization;

/// <summary>An output that can refer to bytes instead of copying them.</summary>
internal interface IZeroCopyOutput
{
    /// <summary>Appends a reference to the bytes, which must not change until the output is flushed.</summary>
    void AppendBulk(in ReadOnlySequence<byte> bytes);
}
