using System.Collections.Concurrent;
using System.Diagnostics;
using ClusterLog.Client.Hosting;
using OpenTelemetry;
using static ClusterLog.Client.Testing.Tests.Messages.Service;

namespace ClusterLog.Client.Testing.Tests.Messages;

[Collection(nameof(MessageCluster))]
public sealed class MiddlewareTests(MessageCluster fixture) : IAsyncDisposable
{
    private readonly Service _service = new(fixture.Cluster);

    public ValueTask DisposeAsync() => _service.DisposeAsync();

    [Fact(Timeout = TimeoutMs)]
    public async Task Middleware_WrapsHandlersAndSendsInOrder_AndAFailedCallSendsNothing()
    {
        var calls = 0;
        await _service.StartAsync(builder => builder
            .UseSendMiddleware<Stamp>()
            .UseHandlerMiddleware<Retry>()
            .UseHandlerMiddleware(async (context, next) =>
            {
                await _service.NoteAsync($"{context.MessageType} {context.Record.GetHeader("stamp")}");
                await next();
            })
            .AddQueueHandler<Place>(_service.Name, async (_, context) =>
            {
                await context.SendAsync(_service.Out, new Invoice(++calls));
                ArgumentOutOfRangeException.ThrowIfLessThan(calls, 2);
            }));

        await _service.SendAsync(new Place("o", 1));

        Assert.Equal(["order.place Place from ", "order.place Place from "], await _service.HandledAsync(2));
        var sent = Assert.Single(await _service.OutputAsync(1));
        Assert.Equal(new Invoice(2), sent.As<string, Invoice>().Value);
        Assert.Equal("Invoice from order.place", sent.GetHeader("stamp"));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task SendMiddleware_ThatDropsAMessage_FailsTheSend()
    {
        await _service.StartAsync(builder => builder.UseSendMiddleware((_, _) => Task.CompletedTask));

        await Assert.ThrowsAsync<InvalidOperationException>(() => _service.SendAsync(new Invoice(1)));
    }

    [Theory(Timeout = TimeoutMs)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Baggage_ReachesOnlyItsHandler_AndAFailureIsOnItsSpan(bool isGroup)
    {
        var spans = new ConcurrentQueue<Activity>();
        using var listener = Listen(spans);

        // Whatever the host's start has set must not be shared between handlers.
        Baggage.SetBaggage("startup", "1");
        _service.QueueSettings["order"] = "key";
        await _service.StartAsync(builder => _service.Handle<Invoice>(builder, isGroup, async (invoice, _) =>
        {
            await _service.NoteAsync($"{Activity.Current?.GetBaggageItem("user")}|{Baggage.GetBaggage("tenant")}");
            throw new RejectedMessageException($"no {invoice.Number}");
        }));

        using (new Activity("request").AddBaggage("user", "a, b=ü").Start())
        {
            Baggage.SetBaggage("tenant", "7");
            await _service.SendAsync(new Invoice(1), "k");
            Baggage.ClearBaggage();
        }

        await _service.SendAsync(new Invoice(2), "k");

        Assert.Equal(["a, b=ü|7", "|"], await _service.HandledAsync(2));
        Assert.Equal(0, Baggage.Current.Count);
        await _service.LetterReasonsAsync(2);
        var failed = spans.First(span => span.DisplayName == $"process {_service.Name}");
        Assert.Equal(ActivityStatusCode.Error, failed.Status);
        Assert.Contains(new("exception.message", "no 1"), Assert.Single(failed.Events).Tags);
    }

    [Theory(Timeout = TimeoutMs)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Exceptions_WithoutAReadableMessage_BecomeLettersAndTheHostGoesOn(bool isGroup)
    {
        using var listener = Listen([]);
        Func<Exception, bool> careless = error => error.Message.Length > 0;
        var retry = new RetryPolicy { Backoff = TimeSpan.Zero, ShouldRetry = careless };
        await _service.StartAsync(builder => _ = isGroup
            ? builder.AddGroupHandler<Invoice>(_service.Name, _service.Name, HandleAsync, new() { Retry = retry })
            : builder.AddQueueHandler<Invoice>(_service.Name, HandleAsync, new() { ShouldRetry = careless }));

        foreach (var number in (int[])[1, 2, 3])
        {
            await _service.SendAsync(new Invoice(number));
        }

        Assert.All(await _service.LetterReasonsAsync(3), reason => Assert.Contains("Broken: (no message)", reason));
        await _service.SendAsync(new Invoice(4));
        Assert.Equal([new Invoice(4)], await _service.HandledAsync(1));

        Task HandleAsync(Invoice invoice, MessageContext context) => invoice.Number switch
        {
            1 => throw new Broken(throws: false),
            2 => throw new Broken(throws: true),
            3 => throw new IOException("outer", new Broken(throws: true)),
            _ => _service.NoteAsync(invoice),
        };
    }

    private static ActivityListener Listen(ConcurrentQueue<Activity> spans)
    {
        var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == ClientTelemetry.Name,
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        return listener;
    }

    private sealed class Broken(bool throws) : Exception
    {
        public override string Message => throws ? throw new InvalidOperationException() : null!;

        public override string? StackTrace => throws ? throw new InvalidOperationException() : base.StackTrace;
    }

    public sealed class Stamp : ISendMiddleware
    {
        public Task InvokeAsync(SendContext context, Func<Task> next)
        {
            context.SetHeader("stamp", $"{context.Message!.GetType().Name} from {context.Cause?.MessageType}");
            return next();
        }
    }

    public sealed class Retry : IHandlerMiddleware
    {
        public async Task InvokeAsync(MessageContext context, Func<Task> next)
        {
            try
            {
                await next();
            }
            catch (ArgumentException)
            {
                await next();
            }
        }
    }
}
