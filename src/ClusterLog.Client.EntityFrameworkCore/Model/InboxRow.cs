using System.ComponentModel;

namespace ClusterLog.Client.EntityFrameworkCore.Model;

/// <summary>Marks a record as handled by one consumer group or subscription.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public class InboxRow
{
    /// <summary>
    /// A hash of the consumer, the topic and the message id. As text, they would exceed some databases' key size, and
    /// case-insensitive collations would confuse different ids.
    /// </summary>
    public Guid Id { get; set; }

    /// <summary><c>group:NAME</c> or <c>subscription:NAME</c>.</summary>
    public string Consumer { get; set; } = "";

    /// <summary>The message id, or the record's position, for display.</summary>
    public string MessageId { get; set; } = "";

    /// <summary>When the record was handled, in UTC.</summary>
    public DateTime HandledAt { get; set; }
}
