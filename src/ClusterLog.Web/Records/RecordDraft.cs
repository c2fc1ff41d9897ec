using ClusterLog.Client;
using ClusterLog.Client.Records;

namespace ClusterLog.Web.Records;

/// <summary>A record in a form.</summary>
internal sealed record RecordDraft(PayloadDraft Key, PayloadDraft Value, List<PayloadDraft> Headers)
{
    /// <summary>The record that a dead letter is a copy of.</summary>
    public static RecordDraft OfLetter(ConsumedRecord letter) => new(
        PayloadDraft.Of(letter.Key),
        PayloadDraft.Of(letter.Value),
        [.. LetterHeaders.OfOriginal(letter).Select(static header => PayloadDraft.Of(header.Value, header.Name))]);

    /// <exception cref="ArgumentException">A field is invalid.</exception>
    public ProducerRecord ToRecord(string topic) => new(topic, Value.ToBytes("The value"))
    {
        Key = Key.ToBytes("The key"),
        Headers = [.. Headers.Select(static header => new RecordHeader(header.Name, header.ToBytes($"Header '{header.Name}'")))],
    };
}
