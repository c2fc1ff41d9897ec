using Google.Protobuf.Reflection;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>A linked file with the descriptor that it came from.</summary>
/// <param name="ExplicitEntries">The options of the map entries that the text declares as messages.</param>
internal sealed record LoadedFile(
    ProtoFile File,
    FileDescriptorProto Descriptor,
    HashSet<MessageOptions> ExplicitEntries);
