namespace ClusterLog.Client.Hosting;

/// <summary>Sends messages in the registered <see cref="MessageSerializer"/>'s format. Thread safe.</summary>
public interface IMessageSender
{
    /// <summary>Sends a message to a topic or a queue, and waits until it is stored.</summary>
    /// <param name="key">Messages with the same key go to the same partition.</param>
    Task<DeliveryReport> SendAsync<T>(
        string topic, T message, string? key = null, CancellationToken cancellationToken = default);

    /// <summary>Sends a message as the value of a record, which can have headers, a delay or a priority.</summary>
    Task<DeliveryReport> SendAsync<T>(ProducerRecord record, T message, CancellationToken cancellationToken = default);

    /// <summary>Sends a request and returns the reply, which is null if the handler returned null.</summary>
    /// <exception cref="RequestFailedException">The handler failed.</exception>
    Task<TReply> RequestAsync<TRequest, TReply>(
        string topic, TRequest request, RequestOptions? options = null, CancellationToken cancellationToken = default);
}
