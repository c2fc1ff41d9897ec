namespace ClusterLog.Protocol.Links;

/// <summary>Limits on links. The first three are part of the replicated state machine.</summary>
internal static class LinkLimits
{
    public const int LinksMax = 100;

    /// <summary>Per link, including the promoted ones.</summary>
    public const int MirrorsMax = 50_000;

    /// <summary>The text of all definitions together. The metadata must fit one peer frame.</summary>
    public const int DefinitionCharsMax = 4 << 20;

    /// <summary>Per topic name: the mirrors that are kept after the source has deleted their topics.</summary>
    public const int OldCopiesMax = 10;

    public const int BootstrapMax = 100;

    /// <summary>Per list of topics or groups. Plain names count only towards a request's limit on lists.</summary>
    public const int PatternsMax = 1_000;

    /// <summary>Above the size of an operating system's CA bundle.</summary>
    public const int CaCharsMax = 512 << 10;

    /// <summary>For the client certificate chain, and for its key.</summary>
    public const int IdentityCharsMax = 32 << 10;

    /// <summary>Per broker.</summary>
    public const int ConcurrentChecksMax = 8;

    /// <summary>Per response.</summary>
    public const int FindingsMax = 10_000;

    public static readonly TimeSpan CheckTimeout = TimeSpan.FromMinutes(2);
}
