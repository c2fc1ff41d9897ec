using ClusterLog.Broker.State.Metadata;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Status;

/// <summary>Describes the losses that are stored with a link's mirrors. Pure.</summary>
internal static class MirrorFindings
{
    private const int PlacesPerFinding = 8;

    public static IEnumerable<LinkFinding> Of(LinkInfo link) => FindGaps(link).Concat(FindInDoubt(link));

    private static IEnumerable<LinkFinding> FindGaps(LinkInfo link) =>
        from mirror in link.Mirrors.Values
        where mirror.FirstGap.Length > 0
        select new LinkFinding(
            FindingSeverity.Warning,
            "topic",
            mirror.Topic,
            $"The source deleted records before they were copied, starting with {mirror.FirstGap}. "
            + "The copy continued at the source's oldest record.");

    // A Kafka producer keeps its epoch, so one name can stand for several of its transactions.
    private static IEnumerable<LinkFinding> FindInDoubt(LinkInfo link) =>
        from mirror in link.Mirrors.Values
        from transaction in mirror.Transactions
        let span = transaction.Span
        group $"{mirror.Topic}/{transaction.Partition} offsets {span.First} to {span.End - 1}"
            by (span.ProducerId, span.Epoch) into places
        orderby places.Key
        from some in places.Chunk(PlacesPerFinding)
        select Describe(places.Key.ProducerId, places.Key.Epoch, string.Join(", ", some));

    private static LinkFinding Describe(long producerId, int epoch, string places)
    {
        const string Kind = "transaction";
        if (producerId == CopiedTransaction.AnyProducer)
        {
            return new(FindingSeverity.Warning, Kind, "", $"Any transaction in these may be incomplete: {places}.");
        }

        var message = $"It may lack records, offsets or acks. Its records here are in {places}.";
        return new(FindingSeverity.Warning, Kind, $"producer {producerId} epoch {epoch}", message);
    }
}
