using ClusterLog.Client.Metadata;
using ClusterLog.Client.Queues;
using ClusterLog.Client.Records;
using ClusterLog.Protocol.Redrives;

namespace ClusterLog.Client.Redrives;

/// <summary>Gives a redriven copy the identity of its original, whatever an edit did to its headers.</summary>
internal sealed class CopyHeaders(ClusterAccess access, string source, RedriveOptions redrive)
{
    private readonly RecordIdentities _identities = new();

    public async ValueTask<ProducerRecord> AddAsync(
        ConsumedRecord letter, ProducerRecord copy, CancellationToken cancellationToken)
    {
        var headers = copy.Headers ?? [];
        if (GroupLetters.GroupOf(source) is not null)
        {
            // The member that takes the copy makes the original from these. That may be a copy itself, with an id.
            var origin = LetterOrigin.HeadersOf(letter)
                .Concat(letter.Headers.Where(static header => header.Name == RecordIdentities.Header));
            var own = headers.Where(static header => header.Name != RecordIdentities.Header
                && !header.Name.StartsWith(LetterHeaders.Prefix, StringComparison.Ordinal));
            var key = RedrivenKey.Of(letter.GetHeader(LetterHeaders.Topic) ?? string.Empty, copy.Key);
            return copy with { Key = key, Headers = [.. own, .. origin] };
        }

        // Copies that nobody asked for, and moves, have only one reader, which has not handled the original.
        if (!redrive.Copies || redrive.IsMove || LetterOrigin.Restore(letter) is not { } original)
        {
            return copy;
        }

        // The message id cannot do this: the topic drops a record with an id that it still remembers.
        var id = await _identities.GetAsync(access, original, cancellationToken).ConfigureAwait(false);
        var identity = RecordHeader.Text(RecordIdentities.Header, $"{original.Topic}/{id}");
        return copy with { Headers = [.. headers.Where(header => header.Name != identity.Name), identity] };
    }
}
