using System.Collections.Immutable;
using ClusterLog.Broker.State.Machines;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Tiering;

/// <summary>Adds a verified object to the manifest.</summary>
/// <param name="Key">The key that encrypts it; empty for none.</param>
[Command(22)]
internal sealed partial record UploadedCommand(
    RemoteSegment Segment, [WireCodec(typeof(DataKeyField))] byte[] Key) : IPartitionCommand;

/// <summary>Advances <see cref="RemoteManifest.LocalStart"/>.</summary>
[Command(23)]
internal sealed partial record LocalStartCommand([WireField(Min = 0)] long Offset) : IPartitionCommand;

/// <summary>Replaces a partition's data key, or adds to the master keys under which it is stored.</summary>
/// <param name="Id">Taken from the upload ids. It fences every upload that began with the earlier key.</param>
/// <param name="Key">Empty to keep the current key.</param>
[Command(67)]
internal sealed partial record DataKeyCommand(
    [WireField(Inline = true)] UploadId Id,
    [WireCodec(typeof(DataKeyField))] byte[] Key,
    ImmutableArray<long> MasterKeys) : IPartitionCommand;
