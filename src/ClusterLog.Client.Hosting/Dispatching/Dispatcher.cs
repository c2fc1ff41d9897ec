using ClusterLog.Client.Hosting.Sending;
using ClusterLog.Client.Records;
using ClusterLog.Client.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterLog.Client.Hosting.Dispatching;

/// <summary>Runs one attempt on a message: its scope, the middleware and the handler. Thread safe.</summary>
internal sealed class Dispatcher(IServiceProvider services, string? key, HandlerSends sends)
{
    private readonly IServiceScopeFactory _scopes = services.GetRequiredService<IServiceScopeFactory>();
    private readonly MessageSerializer _format = MessageSerializer.Of(services, key);
    private readonly HandlerStep[] _steps = [.. services.GetServices<HandlerStep>().Where(step => step.Key == key)];

    /// <summary>The classes of the middleware.</summary>
    public IEnumerable<Type?> Classes => _steps.Select(static step => step.Class);

    /// <returns>The context, with what the handler has sent and replied.</returns>
    public async ValueTask<MessageContext> HandleAsync(
        Route route, ConsumedRecord record, LeasedRecord? lease, CancellationToken cancellationToken)
    {
        var message = Read(route, record);
        if (TelemetryBaggage.IsAvailable && BaggageHeader.Read(record) is { } baggage)
        {
            TelemetryBaggage.Set(baggage);
        }

        var scope = _scopes.CreateAsyncScope();
        await using var disposal = scope.ConfigureAwait(false);
        var context = new MessageContext
        {
            Message = message,
            Record = record,
            Lease = lease,
            Services = scope.ServiceProvider,
            CancellationToken = cancellationToken,
            Sends = sends,
        };
        try
        {
            var handling = _steps.Length == 0
                ? route.Handler.HandleAsync(context, _format)
                : RunStepAsync(0, route.Handler, context);
            await handling.ConfigureAwait(false);
            return context;
        }
        finally
        {
            context.Close();
        }
    }

    private static object Read(Route route, in ConsumedRecord record)
    {
        object? message;
        try
        {
            message = route.Read(record.Value.GetValueOrDefault());
        }
        catch (Exception error)
        {
            var reason = FailureText.MessageOf(error);
            throw new RejectedMessageException($"The value cannot be read as {route.Type.Name}. {reason}", error);
        }

        return message ?? throw new RejectedMessageException($"The value is null; expected {route.Type.Name}.");
    }

    private async Task RunStepAsync(int index, HandlerRegistration handler, MessageContext context)
    {
        var sentBefore = context.SentCount;
        try
        {
            var step = index == _steps.Length
                ? handler.HandleAsync(context, _format)
                : _steps[index].InvokeAsync(context, () => RunStepAsync(index + 1, handler, context));
            await step.ConfigureAwait(false);
        }
        catch
        {
            // Outer middleware may retry, or swallow the exception. What has failed still sends nothing.
            context.DiscardSentAfter(sentBefore);
            throw;
        }
    }
}
