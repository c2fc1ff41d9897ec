using System.Collections.ObjectModel;
using WireHeader = ClusterLog.Protocol.Batches.RecordHeader;

namespace ClusterLog.Client.Messages;

/// <summary>The headers of a message that has only its type. All such messages share them, also on the wire.</summary>
internal sealed class TypeHeaders(RecordHeader type) : ReadOnlyCollection<RecordHeader>([type])
{
    public WireHeader[] Wire { get; } = [new(type.Name, type.Value)];
}
