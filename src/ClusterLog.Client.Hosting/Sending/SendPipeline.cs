using System.Diagnostics;
using System.Text;
using ClusterLog.Client.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Client.Hosting.Sending;

/// <summary>Turns a client's messages into records, and runs the middleware around each send. Thread safe.</summary>
internal sealed class SendPipeline(IServiceProvider services, string? key)
{
    private readonly SendStep[] _steps = [.. services.GetServices<SendStep>().Where(step => step.Key == key)];

    public MessageSerializer Format { get; } = MessageSerializer.Of(services, key);

    public static ProducerRecord RecordFor(string topic, string? key) =>
        new(topic) { Key = key is null ? null : Encoding.UTF8.GetBytes(key) };

    /// <param name="send">Gets the finished record.</param>
    public Task<TResult> SendAsync<T, TResult>(
        ProducerRecord record,
        T message,
        MessageContext? cause,
        Func<ProducerRecord, CancellationToken, Task<TResult>> send,
        CancellationToken cancellationToken)
    {
        record = Format.Write(record, message);
        if (_steps.Length == 0)
        {
            return send(WithBaggage(record), cancellationToken);
        }

        var context = new SendContext
        {
            Message = message,
            Record = record,
            Cause = cause,
            CancellationToken = cancellationToken,
        };
        return RunStepsAsync(context, send);
    }

    private static ProducerRecord WithBaggage(ProducerRecord record)
    {
        if (!TelemetryBaggage.IsAvailable || TelemetryBaggage.Read() is not { } members)
        {
            return record;
        }

        var baggage = members.Concat(Activity.Current?.Baggage ?? []);
        return record with { Headers = BaggageHeader.AddTo(record.Headers, baggage) };
    }

    private async Task<TResult> RunStepsAsync<TResult>(
        SendContext context, Func<ProducerRecord, CancellationToken, Task<TResult>> send)
    {
        Task<TResult>? sending = null;
        await RunAsync(0).ConfigureAwait(false);

        // Middleware cannot turn a message that was not stored into a success.
        return sending is null
            ? throw new InvalidOperationException("The message was not sent, because a middleware did not call next.")
            : await sending.ConfigureAwait(false);

        Task RunAsync(int index) => index < _steps.Length
            ? _steps[index].InvokeAsync(context, () => RunAsync(index + 1))
            : sending = send(WithBaggage(context.Record), context.CancellationToken);
    }
}

/// <summary>One middleware around sends.</summary>
internal sealed record SendStep(string? Key, Func<SendContext, Func<Task>, Task> InvokeAsync);
