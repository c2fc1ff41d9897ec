using ClusterLog.Client.Records;
using ClusterLog.Client.Requests;

namespace ClusterLog.Client.Hosting.Dispatching;

/// <summary>The typed handlers of one queue, which share a worker.</summary>
internal sealed class QueueHandlers(EndpointSetup setup)
{
    private readonly DispatchTable _table = setup.CreateTable(setup.Handlers);

    public static HandlerService CreateService(
        IServiceProvider services, ClusterLogBuilder builder, HandlerRegistration first)
    {
        var queue = first.Endpoint.Name;
        var setup = new EndpointSetup(services, builder, first);
        var options = builder.Bind(queue, setup.Choose(setup.Handlers.Select(static one => one.Worker), new()));
        options = options with
        {
            ShouldRetry = EndpointSetup.UnlessRejected(options.ShouldRetry),
            ReportsExceptions = true,
            FailuresMaxDefault = new RetryPolicy().Attempts,
        };
        var handlers = new QueueHandlers(setup);
        if (setup.Handlers.Any(static handler => handler.Replies))
        {
            return new ResponderService(services, builder.Key, queue, options, handlers.AnswerAsync)
            {
                Classes = setup.Classes,
                Sends = setup.Sends,
            };
        }

        return new WorkerService(services, builder.Key, queue, options, handlers.HandleAsync)
        {
            Classes = setup.Classes,
            Sends = setup.Sends,
        };
    }

    private async Task<HandlerOutput?> HandleAsync(LeasedRecord work, CancellationToken cancellationToken)
    {
        var context = await setup.Dispatcher.HandleAsync(Find(work.Record), work.Record, work, cancellationToken)
            .ConfigureAwait(false);
        return setup.Sends.OutputOf(context);
    }

    private async Task<Reply> AnswerAsync(LeasedRecord work, CancellationToken cancellationToken)
    {
        var route = Find(work.Record);
        if (!route.Handler.Replies && ReplyAddress.Read(work.Record) is not null)
        {
            throw new RejectedMessageException($"The handler of {route.Type.Name} returns no reply.");
        }

        var context = await setup.Dispatcher.HandleAsync(route, work.Record, work, cancellationToken)
            .ConfigureAwait(false);
        return context.Reply with { Output = setup.Sends.OutputOf(context) };
    }

    // Only groups skip.
    private Route Find(in ConsumedRecord record) => _table.Find(record)!;
}
