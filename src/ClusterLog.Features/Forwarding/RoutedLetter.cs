using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using ClusterLog.Broker.Controllers.Queues;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Features.Forwarding;

/// <summary>
/// A dead letter as an exchange sees it. It reads the envelope from the record's <c>amqp.</c> headers.
/// </summary>
internal sealed class RoutedLetter : IRoutedMessage
{
    private const string Prefix = "amqp.";
    private const string EscapedPrefix = Prefix + "header.";
    private const string IntegerTypes = "bBsuIilLT";

    private readonly BatchRecord _record;
    private readonly string _source;
    private HashSet<string>? _delayedQueues;

    public RoutedLetter(BatchRecord record, DeadLetterRoute route)
    {
        (_record, _source) = (record, QueueNames.Of(route.Queue, route.VirtualHost));
        var reason = LetterTrail.ReasonOf(DeadLetter.ReasonOf(record));
        var before = LetterTrail.Parse(Find(LetterTrail.Header)) ?? AsPublished(route.Queue);
        Trail = before.Add(route.Queue, reason, record.Timestamp, route.Exchange ?? string.Empty, route.RoutingKey);
    }

    /// <summary>For a message that has waited in a delayed-message exchange. It adds no death.</summary>
    public RoutedLetter(BatchRecord record)
    {
        _record = record;
        _source = string.Empty;
        var keys = record.Headers.Where(static one => one.Key is Prefix + "routing-key" or RouteTopics.KeyHeader);
        Trail = LetterTrail.Parse(Find(LetterTrail.Header))
            ?? new(string.Empty, [.. keys.Select(static one => ShortText(one.Value) ?? string.Empty)], []);
    }

    /// <summary>Includes this death.</summary>
    public LetterTrail Trail { get; }

    /// <inheritdoc/>
    public long Nonce => _record.Offset;

    /// <summary>Notes that the copy for a queue passes a delayed-message exchange.</summary>
    public void DelayFor(LetterTarget target) => (_delayedQueues ??= []).Add(target.Queue);

    /// <summary>
    /// The one target whose copy counts as the source's dead letter. Null if the message is still alive: applications
    /// delay and retry by letting it expire, by sending it through a queue where it will, or back to its own.
    /// </summary>
    public LetterTarget? ChooseHolder(IReadOnlyList<LetterTarget> targets) =>
        Trail.Deaths[0].Reason == LetterTrail.Expired || targets.Any(one => one.PassesOn || one.Queue == _source)
            ? null
            : targets.OrderBy(static one => one.IsTemporary || one.MessageTtl is not null)
                .ThenBy(static one => one.Partition.Topic, StringComparer.Ordinal)
                .FirstOrDefault();

    /// <summary>Adds the copy for one queue. Unless it is the letter, it does not name its source.</summary>
    public void AppendTo(RecordBatchBuilder batch, LetterTarget target, bool isLetter, long unixNow)
    {
        var delay = _delayedQueues?.Contains(target.Queue) == true ? MessageDelay.Of(this) : 0;
        var dueAt = unixNow + delay;
        var delivery = _record.Delivery.OfCopy() with
        {
            Priority = PriorityIn(target),
            NotBefore = delay > 0 ? dueAt : 0,
            ExpiresAt = target.MessageTtl is { } ms
                ? dueAt + Math.Clamp(ms, 0, DeliveryAttributes.NotBeforeMax - dueAt)
                : 0,
        };
        var kept = _record.Headers.Where(
            one => one.Key != LetterTrail.Header && (isLetter || one.Key != DeadLetter.SourceHeader));
        if (delay > 0)
        {
            var negated = Encoding.ASCII.GetBytes((-delay).ToString(CultureInfo.InvariantCulture));
            kept = kept.Select(one => one.Key == MessageDelay.Header ? new(one.Key, negated) : one);
        }

        batch.Append(unixNow, _record.Key, _record.Value, [.. kept, new(LetterTrail.Header, Trail.Encode())], delivery);
    }

    public byte PriorityIn(LetterTarget target)
    {
        var header = Find(Prefix + "priority").GetValueOrDefault();
        var priority = byte.TryParse(header.Span, CultureInfo.InvariantCulture, out var published)
            ? published
            : _record.Delivery.Priority;
        return AmqpPriority.LevelOf(priority, target.MaxPriority, target.Type);
    }

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> HeaderText(string name) => FindField(name)?.Value ?? default;

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> PropertyText(string name) => Find(Prefix + name.Replace('_', '-')).GetValueOrDefault();

    /// <inheritdoc/>
    public bool Has(string name, char type, ReadOnlyMemory<byte> value)
    {
        if (FindField(name) is not var (storedType, stored))
        {
            return false;
        }

        // Records hold numbers and booleans as text.
        return type switch
        {
            'V' => true,
            'l' => IntegerTypes.Contains(storedType, StringComparison.Ordinal) && IsText(),
            'S' or 'x' => storedType is 'S' or 'x' && stored.Span.SequenceEqual(value.Span),
            't' or 'f' or 'd' => storedType == type && IsText(),
            _ => storedType == type && stored.Span.SequenceEqual(value.Span),
        };

        bool IsText() => Encoding.UTF8.GetString(stored.Span) == new BindingArgument(name, type, value).ToText();
    }

    private static string? ShortText(ReadOnlyMemory<byte>? bytes) =>
        bytes is { Length: <= byte.MaxValue } text && System.Text.Unicode.Utf8.IsValid(text.Span)
            ? Encoding.UTF8.GetString(text.Span)
            : null;

    /// <summary>Reads the strings of an AMQP array. An item is a type, for some a 32-bit length, and bytes.</summary>
    private static IEnumerable<string> ReadStrings(ReadOnlyMemory<byte> array)
    {
        while (!array.IsEmpty)
        {
            var type = (char)array.Span[0];
            var (start, length) = BindingArgument.SizeOf(type) is { } size
                ? (1, size)
                : (1 + sizeof(int), BinaryPrimitives.TryReadInt32BigEndian(array.Span[1..], out var read) ? read : -1);
            if (length < 0 || length > array.Length - start)
            {
                yield break;
            }

            if (type == 'S' && ShortText(array.Slice(start, length)) is { } text)
            {
                yield return text;
            }

            array = array[(start + length)..];
        }
    }

    /// <summary>A message that was sent straight to its queue has no stored envelope.</summary>
    private LetterTrail AsPublished(string queue)
    {
        var key = ShortText(Find(Prefix + "routing-key"))
            ?? (_record.Delivery.RoutingKey is { Length: > 0 } native ? native : queue);
        var copies = FindField("CC") is ('A', var array) ? ReadStrings(array) : [];
        return new(ShortText(Find(Prefix + "exchange")) ?? string.Empty, [key, .. copies], []);
    }

    private ReadOnlyMemory<byte>? Find(string key) => Array.Find(_record.Headers, header => header.Key == key).Value;

    /// <summary>
    /// An application header. <c>amqp.types</c> has one type letter for each, unless all are strings.
    /// </summary>
    private (char Type, ReadOnlyMemory<byte> Value)? FindField(string name)
    {
        if (name.StartsWith("x-", StringComparison.Ordinal)
            && Trail.Deaths.Length > 0
            && Array.Find(Trail.Summarize(), one => one.Name == name).Value is { } death)
        {
            return ('S', Encoding.UTF8.GetBytes(death));
        }

        var types = Find(Prefix + "types").GetValueOrDefault();
        var fields = _record.Headers.Where(static header => !header.Key.StartsWith(Prefix, StringComparison.Ordinal)
            || header.Key.StartsWith(EscapedPrefix, StringComparison.Ordinal));
        foreach (var (position, header) in fields.Index())
        {
            if (header.Key == name || header.Key == EscapedPrefix + name)
            {
                return (position < types.Length ? (char)types.Span[position] : 'S', header.Value.GetValueOrDefault());
            }
        }

        return null;
    }
}
