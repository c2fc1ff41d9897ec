using Google.Protobuf.Reflection;

namespace ClusterLog.Schemas.Formats.Protobuf;

/// <summary>What a file or a message declares directly.</summary>
/// <param name="Scope">The package, or the message's full name.</param>
/// <param name="Message">Null for a file.</param>
internal sealed record Declarations(
    string Scope,
    DescriptorProto? Message,
    List<FieldDescriptorProto> Fields,
    List<FieldDescriptorProto> Extensions,
    List<DescriptorProto> Messages,
    List<EnumDescriptorProto> Enums)
{
    public static Declarations TopLevel(FileDescriptorProto file)
    {
        var package = file.Package.Length == 0 ? "" : file.Package.Split('.').Aggregate("", Names.Join);
        return new(package, null, [], file.Extensions, file.MessageTypes, file.EnumTypes);
    }

    /// <summary>The file and all its messages, each before those that it contains.</summary>
    public static IEnumerable<Declarations> Of(FileDescriptorProto file) => TopLevel(file).Descend();

    public Declarations Enter(DescriptorProto message) => new(
        Names.Join(Scope, message.Name),
        message,
        message.Fields,
        message.Extensions,
        message.NestedTypes,
        message.EnumTypes);

    private IEnumerable<Declarations> Descend() => Messages.SelectMany(nested => Enter(nested).Descend()).Prepend(this);
}
