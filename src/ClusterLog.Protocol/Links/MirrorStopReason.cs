namespace ClusterLog.Protocol.Links;

/// <summary>Why a link has stopped copying a topic.</summary>
public enum MirrorStopReason : byte
{
    /// <summary>It has not stopped.</summary>
    None = 0,

    /// <summary>The source no longer has the topic.</summary>
    SourceDeleted = 1,

    /// <summary>The source's topic, or the source itself, is another one with the same name.</summary>
    SourceRecreated = 2,

    /// <summary>The source has lost records that the mirror has.</summary>
    SourceTruncated = 3,

    /// <summary>The source deleted records before they were copied.</summary>
    RecordsDeleted = 4,

    /// <summary>The source's compaction may have removed tombstones before they were copied.</summary>
    TombstonesMissed = 5,

    /// <summary>The source has a record that this cluster cannot store.</summary>
    InvalidRecord = 6,

    /// <summary>A client here wrote to the topic while it became a mirror.</summary>
    WrittenHere = 7,
}
