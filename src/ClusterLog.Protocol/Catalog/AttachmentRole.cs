namespace ClusterLog.Protocol.Catalog;

/// <summary>How a client is attached to a queue. The numbers are on the wire and in logs.</summary>
internal enum AttachmentRole : byte
{
    /// <summary>Not attached: removes the attachment.</summary>
    None = 0,
    Consumer = 1,
    ExclusiveConsumer = 2,

    /// <summary>The queue is deleted when this attachment ends.</summary>
    Owner = 3,
}
