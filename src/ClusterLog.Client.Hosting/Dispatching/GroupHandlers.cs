using System.Collections.Concurrent;
using System.IO.Enumeration;
using ClusterLog.Client.Records;
using ClusterLog.Client.Telemetry;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Redrives;
using ClusterLog.Protocol.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Hosting.Dispatching;

/// <summary>
/// The typed handlers behind one member of a group. Handlers with other topics have other members, but any of those can
/// be assigned a topic that they share. So each member dispatches among all handlers of the record's topic.
/// </summary>
internal sealed class GroupHandlers
{
    private const int LoggedTypesMax = 100;

    private readonly ConcurrentDictionary<string, DispatchTable> _tables = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _loggedTypes = new(StringComparer.Ordinal);
    private readonly List<(HandlerRegistration Handler, GroupConsumerOptions Options)> _all;
    private readonly EndpointSetup _setup;
    private readonly GroupConsumerOptions _group;
    private readonly ILogger _logger;

    private GroupHandlers(
        IServiceProvider services, ClusterLogBuilder builder, EndpointSetup setup, GroupConsumerOptions group)
    {
        _setup = setup;
        _group = group;
        _logger = services.GetRequiredService<ILogger<HandlerService>>();
        _all = [.. setup.Handlers.Select(handler => (handler, builder.Bind(handler.Group!)))];

        // A pattern matches itself as a name, so this checks the handlers that have it.
        foreach (var topic in group.Topics.Append(group.TopicPattern).OfType<string>())
        {
            TableOf(topic);
        }
    }

    public static HandlerService CreateService(
        IServiceProvider services, ClusterLogBuilder builder, HandlerRegistration first)
    {
        var setup = new EndpointSetup(services, builder, first);
        var own = setup.Handlers.Where(first.SharesServiceWith).ToList();
        var plain = new GroupConsumerOptions { Group = first.Endpoint.Name, TopicPattern = first.Group!.TopicPattern };
        var given = setup.Choose(own.Select(static handler => handler.Group! with { Topics = [] }), plain);
        var group = builder.Bind(given with { Topics = first.Group.Topics });
        var handling = builder.Bind(group.Group, setup.Choose(own.Select(static one => one.Handling), new()));
        var retry = handling.Retry ?? (group.CommitMode == CommitMode.BeforeProcessing ? RetryPolicy.None : new());
        handling = handling with
        {
            Retry = retry with { ShouldRetry = EndpointSetup.UnlessRejected(retry.ShouldRetry) },
            OnFailed = handling.OnFailed ?? new GroupDeadLetters(services, builder.Key, group.Group).SendAsync,
        };
        if (group.ProcessedIds is not null)
        {
            setup.Sends.Refusal = "ProcessedIds cannot take part in a transaction";
        }

        var handlers = new GroupHandlers(services, builder, setup, group);
        return new ConsumerService(services, builder.Key, group, handling, handlers.HandleAsync)
        {
            Classes = setup.Classes,
            Sends = setup.Sends,
        };
    }

    private async Task<HandlerOutput?> HandleAsync(ConsumedRecord record, CancellationToken cancellationToken)
    {
        if (IsUnwantedLetter(record))
        {
            return null;
        }

        if (TableOf(record.Topic).Find(record) is not { } route)
        {
            CountSkipped(record.Topic, record.GetHeader(MessageTypes.Header)!);
            return null;
        }

        var context = await _setup.Dispatcher.HandleAsync(route, record, lease: null, cancellationToken)
            .ConfigureAwait(false);
        return _setup.Sends.OutputOf(context);
    }

    private DispatchTable TableOf(string topic) => _tables.GetOrAdd(
        topic,
        static (topic, self) => self._setup.CreateTable(
            [.. self._all.Where(one => Reads(one.Options, topic)).Select(static one => one.Handler)]),
        this);

    private static bool Reads(GroupConsumerOptions group, string topic) => group.Topics.Contains(topic)
        || FileSystemName.MatchesSimpleExpression(group.TopicPattern, topic, ignoreCase: false);

    private void CountSkipped(string topic, string type)
    {
        ClientMeter.CountSkipped(topic, _group.Group);
        var shown = PrintableText.Shorten(type);
        if (!_loggedTypes.ContainsKey(shown) && _loggedTypes.Count < LoggedTypesMax && _loggedTypes.TryAdd(shown, true))
        {
            HostingLog.Skipping(_logger, _group.Group, shown, topic);
        }
    }

    // A pattern that matched dead-letter topics would pass a failing record around forever.
    private bool IsUnwantedLetter(in ConsumedRecord record)
    {
        // A group's queue holds letters too. They reach that group with the topic of their original.
        var suffix = record.Topic.EndsWith(GroupLetters.QueueSuffix, StringComparison.Ordinal)
            ? GroupLetters.QueueSuffix
            : RedriveSubscription.TopicSuffix;
        if (!record.Topic.EndsWith(suffix, StringComparison.Ordinal) || !LetterHeaders.AreOfLetter(record.Headers))
        {
            return false;
        }

        var wantsLetters = _group.Topics.Contains(record.Topic)
            || _group.TopicPattern?.EndsWith(suffix, StringComparison.Ordinal) is true;
        return !wantsLetters || record.Topic == _group.Group + suffix;
    }
}
