namespace ClusterLog.Protocol.Links;

/// <summary>Whether a link has made a promoted topic read-only at its source.</summary>
public enum SourceDemotion : byte
{
    /// <summary>The topic is not promoted, or the link does not fence it.</summary>
    None = 0,

    /// <summary>The link keeps trying to reach the source.</summary>
    Pending = 1,

    /// <summary>The link's user lacks Alter on the topic, or the source is too old. The link keeps trying.</summary>
    Refused = 2,

    /// <summary>The source has demoted the topic. An operator may have undone that since.</summary>
    Done = 3,

    /// <summary>The source's topic was deleted or re-created, or is a mirror.</summary>
    Spared = 4,
}
