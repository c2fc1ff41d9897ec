namespace ClusterLog.Protocol.Links;

/// <summary>Puts stop reasons into messages.</summary>
internal static class StopReasonText
{
    /// <summary>A clause that continues "The topic stopped because".</summary>
    public static string InWords(this MirrorStopReason reason) => reason switch
    {
        MirrorStopReason.SourceDeleted => "the source deleted it",
        MirrorStopReason.SourceRecreated => "the source replaced it with another of the same name",
        MirrorStopReason.SourceTruncated => "the source lost records that the mirror has",
        MirrorStopReason.RecordsDeleted => "the source deleted records before they were copied",
        MirrorStopReason.TombstonesMissed => "the source may have removed tombstones before they were copied",
        MirrorStopReason.InvalidRecord => "the source has a record that this cluster cannot store",
        MirrorStopReason.WrittenHere => "a client wrote to it here",
        _ => "the link could not continue it",
    };
}
