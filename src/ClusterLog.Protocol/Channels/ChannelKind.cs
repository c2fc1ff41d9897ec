namespace ClusterLog.Protocol.Channels;

/// <summary>What the name in a <see cref="ChannelKey"/> stands for.</summary>
internal enum ChannelKind : byte
{
    Channel = 0,

    /// <summary>A <see cref="ChannelGlob"/>, which matches channels.</summary>
    Pattern = 1,

    /// <summary>Redis's shard channels: a second set of names, which patterns do not match.</summary>
    Shard = 2,
}
