using System.Diagnostics.Metrics;
using ClusterLog.Client.Hosting;
using ClusterLog.Client.Spool;
using ClusterLog.Client.Testing.Tests.Spooling;
using static ClusterLog.Client.Testing.Tests.Messages.Service;

namespace ClusterLog.Client.Testing.Tests.Messages;

[Collection(nameof(MessageCluster))]
public sealed class DispatchTests(MessageCluster fixture) : IAsyncDisposable
{
    private const string CancelJson = """{"orderId":"o","reason":"late"}""";
    private const string PlaceJson = """{"orderId":"o","total":5}""";

    private readonly Service _service = new(fixture.Cluster);

    public ValueTask DisposeAsync() => _service.DisposeAsync();

    [Theory(Timeout = TimeoutMs)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task SeveralHandlers_GetTheirOwnTypesInOrder_AndOthersBecomeLetters(bool isGroup)
    {
        _service.QueueSettings["order"] = "key";
        await _service.StartAsync(builder =>
        {
            _service.Handle<Place>(builder, isGroup);
            _service.Handle<Cancel>(builder, isGroup);
            _service.Handle<Tombstone>(builder, isGroup, (_, context) => _service.NoteAsync($"-{context.Key}"));
        });

        await _service.SendAsync(new Invoice(1));
        await _service.SendRawAsync(PlaceJson);
        await _service.SendAsync(new Place("o", 1), "o");
        await _service.SendAsync<object>(new Cancel("o", "late"), "o");
        await _service.SendRawAsync(PlaceJson, "order.create", "o");
        await _service.SendAsync(new Tombstone(), "o");

        Assert.Equal(
            [new Place("o", 1), new Cancel("o", "late"), new Place("o", 5), "-o"], await _service.HandledAsync(4));
        var reasons = await _service.LetterReasonsAsync(2);
        Assert.Contains(reasons, reason => reason.Contains($"the type '{typeof(Invoice).FullName}'"));
        Assert.Contains(reasons, reason => reason.Contains("no header ce_type"));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task LoneHandler_GetsEveryMessageThatHasOneOfItsMembers()
    {
        await _service.StartAsync(builder => _service.Handle<Cancel>(builder, isGroup: true));

        await _service.SendAsync(new Invoice(1));
        await _service.SendRawAsync(CancelJson);
        await _service.SendRawAsync("""{"orderId":"p"}""", "whatever");

        Assert.Equal([new Cancel("o", "late"), new Cancel("p", null!)], await _service.HandledAsync(2));
        Assert.Contains("none of the members of Cancel (orderId, reason)", (await _service.LetterReasonsAsync(1))[0]);
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task LoneHandler_ThatNamesItsType_GetsOnlyThatAndItsDefault()
    {
        await _service.StartAsync(builder => _service.Handle<Place>(
            builder.SetQueueDefault<Place>(_service.Name, onlyUntyped: true), isGroup: false));

        await _service.SendAsync(new Cancel("o", "late"));
        await _service.SendRawAsync(PlaceJson);

        Assert.Equal([new Place("o", 5)], await _service.HandledAsync(1));
        Assert.Contains("Its types are: order.place, order.create", (await _service.LetterReasonsAsync(1))[0]);
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task DefaultHandler_GetsUnknownAndUntypedMessages()
    {
        await _service.StartAsync(builder =>
        {
            _service.Handle<Place>(builder, isGroup: true);
            _service.Handle<string>(builder.SetGroupDefault<string>(_service.Name), isGroup: true);
        });

        await _service.SendAsync(new Invoice(1));
        await _service.SendAsync("plain");
        await _service.SendAsync(new Place("o", 1));

        Assert.Equal(["""{"number":1}""", "plain", new Place("o", 1)], await _service.HandledAsync(3));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Group_ThatSkipsUnknownTypes_CountsThemAndKeepsUntypedOnes()
    {
        var skipped = 0L;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "clusterlog.client.skipped.messages")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, count, _, _) => Interlocked.Add(ref skipped, count));
        listener.Start();
        await _service.StartAsync(builder => _service.Handle<Cancel>(builder.SkipUnknownTypes(_service.Name), true));

        await _service.SendAsync(new Place("o", 1));
        await _service.SendAsync(new Place("o", 2));
        await _service.SendRawAsync(CancelJson);
        await _service.SendAsync(new Cancel("o", "typed"));

        Assert.Equal([new Cancel("o", "typed")], await _service.HandledAsync(1));
        Assert.Contains("no header ce_type", (await _service.LetterReasonsAsync(1))[0]);
        Assert.Equal(2, Interlocked.Read(ref skipped));
        Assert.Single(_service.Logs.Messages, message => message.Contains("skips messages of type order.place"));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task DerivedTypes_GoToTheirOwnHandlerOrToThatOfTheirBase()
    {
        await _service.StartAsync(builder =>
        {
            _service.Handle<OrderEvent>(builder, isGroup: true);
            _service.Handle<Delay>(builder, isGroup: true, (delay, _) => _service.NoteAsync(delay.Days));
        });

        await _service.SendAsync(new Refund("a", 1));
        await _service.SendAsync<OrderEvent>(new Delay("b", 2));
        await _service.SendRawAsync("""{"id":"c","amount":3}""", typeof(Refund).FullName);
        await _service.SendRawAsync("""{"id":"d","$type":"delay","days":4}""", typeof(Refund).FullName);

        Assert.Equal([new Refund("a", 1), 2, new Refund("c", 3)], await _service.HandledAsync(3));
        Assert.Contains("says that it is a Delay", (await _service.LetterReasonsAsync(1))[0]);
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task GroupHandlers_OfDifferentTopics_AreEachAlone()
    {
        await _service.StartAsync(builder => builder
            .AddGroupHandler<Cancel>(_service.Name, _service.Name, (message, _) => _service.NoteAsync(message))
            .AddGroupHandler<Invoice>(_service.Name, _service.Out, (message, _) => _service.NoteAsync(message)));

        await _service.SendRawAsync(CancelJson);
        Assert.Equal([new Cancel("o", "late")], await _service.HandledAsync(1));
        await _service.Sender.SendAsync(_service.Out, """{"number":2}""", cancellationToken: Token);
        Assert.Equal([new Invoice(2)], await _service.HandledAsync(1));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task GroupHandlers_WhoseTopicsOverlap_ShareTheCommonOne()
    {
        var both = new GroupConsumerOptions { Group = _service.Name, TopicPattern = _service.Name + "*" };
        await _service.StartAsync(builder => builder
            .AddGroupHandler<Cancel>(_service.Name, _service.Name, (message, _) => _service.NoteAsync(message))
            .AddGroupHandler<Invoice>(both, (message, _) => _service.NoteAsync(message)));

        await _service.SendAsync(new Invoice(1));
        await _service.SendAsync(new Cancel("o", "late"));

        Assert.Equal([new Invoice(1), new Cancel("o", "late")], await _service.HandledAsync(2));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Requests_GoToTheirOwnHandlers_AndAWrongReplyThrows()
    {
        await _service.StartAsync(builder => builder
            .AddRequestHandler<Place, Invoice>(_service.Name, (_, _) => Task.FromResult(new Invoice(7)))
            .AddRequestHandler<Cancel, string?>(_service.Name, (_, _) => Task.FromResult<string?>(null))
            .AddQueueHandler<Invoice>(_service.Name, (message, _) => _service.NoteAsync(message)));

        Assert.Equal(new Invoice(7), await AskAsync<Place, Invoice>(new("o", 1)));
        await Assert.ThrowsAsync<RequestFailedException>(() => AskAsync<Place, Place>(new("o", 1)));
        await Assert.ThrowsAsync<System.Text.Json.JsonException>(() => AskAsync<Place, Cancel>(new("o", 1)));
        await Assert.ThrowsAsync<RequestFailedException>(() => AskAsync<Cancel, int>(new("o", "late")));
        await Assert.ThrowsAsync<RequestFailedException>(() => AskAsync<Refund, int>(new("o", 1)));
        await Assert.ThrowsAsync<RequestFailedException>(() => AskAsync<Invoice, string>(new(1)));
        await _service.SendAsync(new Invoice(2));
        Assert.Equal([new Invoice(2)], await _service.HandledAsync(1));

        Task<TReply> AskAsync<TRequest, TReply>(TRequest request) => _service.Sender.RequestAsync<TRequest, TReply>(
            _service.Name, request, new() { Timeout = TimeSpan.FromMinutes(1) }, Token);
    }

    [Theory(Timeout = TimeoutMs)]
    [InlineData("twice", "several handlers of Place")]
    [InlineData("name", "two handlers for the type 'order.create'")]
    [InlineData("unnamed", "Int32, which has no type name")]
    [InlineData("abstract", "IEvent, which is abstract")]
    [InlineData("options", "different WorkerOptions")]
    [InlineData("default", "no handler of Invoice")]
    [InlineData("defaults", "several rules")]
    public async Task AmbiguousRegistration_FailsTheStart(string mistake, string expected)
    {
        var queue = _service.Name;
        var error = await Assert.ThrowsAsync<InvalidOperationException>(() => _service.StartAsync(builder =>
        {
            builder.AddQueueHandler<Place>(queue, Ignore, new() { Workers = 2 });
            _ = mistake switch
            {
                "twice" => builder.AddQueueHandler<Place>(queue, Ignore),
                "name" => builder.AddQueueHandler<Create>(queue, Ignore),
                "unnamed" => builder.AddQueueHandler<int>(queue, Ignore),
                "abstract" => builder.AddQueueHandler<FormatTests.IEvent>(queue, Ignore),
                "options" => builder.AddQueueHandler<Cancel>(queue, Ignore, new() { Workers = 3 }),
                "default" => builder.SetQueueDefault<Invoice>(queue),
                _ => builder.AddQueueHandler<int>(queue, Ignore).SetQueueDefault<int>(queue)
                    .SetQueueDefault<Place>(queue),
            };
        }));

        Assert.Contains(expected, error.Message);

        static Task Ignore<T>(T message, MessageContext context) => Task.CompletedTask;
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Settings_OfAQueueOrGroupWithoutAHandler_GetAWarning()
    {
        _service.Configuration[$"ClusterLog:Workers:{_service.Name.ToUpperInvariant()}:Workers"] = "2";
        _service.Configuration["ClusterLog:Workers:mial:Workers"] = "2";
        _service.Configuration[$"ClusterLog:Consumers:{_service.Name}:Handler:Workers"] = "2";

        await _service.StartAsync(builder => _service.Handle<Place>(builder, isGroup: false));

        Assert.Collection(
            _service.Logs.Warnings.Where(warning => warning.Contains("unused")),
            warning => Assert.Contains($"ClusterLog:Consumers:{_service.Name} ", warning),
            warning => Assert.Contains("ClusterLog:Workers:mial ", warning));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task TypedProducersTransactionsAndSpools_WriteTheType()
    {
        await _service.StartAsync(
            builder => _service.Handle<OrderEvent>(builder.SkipUnknownTypes(_service.Name), true));
        await using var producer = _service.Client.CreateProducer();
        await using var transactional = _service.Client.CreateTransactionalProducer(_service.Name);
        await using var folder = new SpoolFixture();
        await using var spool = await folder.OpenAsync(_service.Client);

        await producer.As<string, Refund>().ProduceAsync(_service.Name, "k", new("a", 1), Token);
        await using var transaction = await transactional.BeginTransactionAsync(Token);
        await transaction.EnqueueAsync(_service.Name, "k", new Refund("b", 2), Token);
        await transaction.CommitAsync(Token);
        await spool.AppendAsync(_service.Name, "k", new Refund("c", 3), Token);

        Assert.Equal([new Refund("a", 1), new Refund("b", 2), new Refund("c", 3)], await _service.HandledAsync(3));
    }

    [Fact(Timeout = TimeoutMs)]
    public async Task Headers_CopiedFromAMessage_DoNotKeepItsTypeButOnesOwnDo()
    {
        await _service.StartAsync(builder => _service.Handle<Place>(builder, isGroup: true, async (_, context) =>
        {
            var copied = new ProducerRecord(_service.Out) { Headers = context.Record.Headers };
            var own = copied with { Headers = [RecordHeader.Text("ce_type", "own")] };
            var cloudEvent = copied with { Headers = [.. copied.Headers!, RecordHeader.Text("ce_specversion", "1.0")] };
            await context.SendAsync(copied, new Invoice(1));
            await context.SendAsync(copied, "text");
            await context.SendAsync(own, new Invoice(1));
            await context.SendAsync(own, new Place("o", 1));
            await context.SendAsync(cloudEvent, new Invoice(1));
        }));

        await _service.SendAsync(new Place("o", 1));

        Assert.Equal(
            [typeof(Invoice).FullName, null, "own", "order.place", "order.place"],
            (await _service.OutputAsync(5)).Select(record => record.GetHeader("ce_type")));
    }

    [MessageType("order.create")]
    public sealed record Create(string OrderId);
}
