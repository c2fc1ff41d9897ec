using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Schemas;

/// <summary>The result of decoding or encoding one key or value.</summary>
/// <param name="Error">
/// <see cref="ErrorCode.None"/> on success, and <see cref="ErrorCode.InvalidArgument"/> if the data names no schema or
/// does not match it.
/// </param>
/// <param name="Message">The reason for the error, with the field's path if there is one.</param>
[WireRecord]
public sealed partial record ConvertedPayload(ErrorCode Error, string Message)
{
    /// <summary>After decoding, one JSON value in UTF-8. After encoding, the key or value with its schema id.</summary>
    [WireField]
    public ReadOnlyMemory<byte> Data { get; init; }

    /// <summary>The schema's id; 0 if no schema was found.</summary>
    [WireField]
    public int SchemaId { get; init; }

    /// <summary>The schema's format, if it was found.</summary>
    [WireField]
    public SchemaFormat Format { get; init; }

    /// <summary>A subject that has the schema and that the caller may read; empty if no schema was found.</summary>
    [WireField]
    public string Subject { get; init; } = string.Empty;

    /// <summary>The schema's version in that subject.</summary>
    [WireField]
    public int Version { get; init; }

    /// <summary>After decoding Protobuf, the message's full name, if the data has message indexes.</summary>
    [WireOptional]
    public string? MessageName { get; init; }
}
