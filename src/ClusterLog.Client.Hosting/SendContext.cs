namespace ClusterLog.Client.Hosting;

/// <summary>A message that is being sent, as <see cref="ISendMiddleware"/> sees it.</summary>
public sealed class SendContext
{
    /// <summary>The message, which is already serialized.</summary>
    public object? Message { get; init; }

    /// <summary>The record that will be sent. Middleware can replace it.</summary>
    public ProducerRecord Record { get; set; }

    /// <summary>The context of the handler that sends the message through it; otherwise null.</summary>
    public MessageContext? Cause { get; init; }

    /// <summary>The sender's token.</summary>
    public CancellationToken CancellationToken { get; init; }

    /// <summary>Adds a text header to the record, replacing any with that name.</summary>
    public void SetHeader(string name, string value)
    {
        var others = Record.Headers?.Where(header => header.Name != name) ?? [];
        Record = Record with { Headers = [.. others, RecordHeader.Text(name, value)] };
    }
}
