namespace ClusterLog.Web.Records;

/// <summary>How the bytes of a key, value or header are written as text.</summary>
internal enum PayloadFormat
{
    Text,
    Json,
    MessagePack,
    Hex,
    Null,

    /// <summary>JSON that a registered schema encodes.</summary>
    Schema,
}
