using ClusterLog.PubSub.Resources;
using ClusterLog.Testing;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;

namespace ClusterLog.Gateways.Tests.PubSub;

public sealed class PubSubFieldTests
{
    private static readonly string Page =
        File.ReadAllText(Path.Combine(RepositoryRoot.Path, "docs/protocols/google-pubsub.md"));

    [Fact]
    public void Fields_OfGooglesDescriptors_AreEachClassifiedOnceAndDocumented() =>
        Assert.All(Fields.All, static type =>
    {
        var names = type.Key.Fields.InDeclarationOrder().Select(static field => field.Name).Order().ToList();
        Assert.Equal(names, type.Value.SelectMany(static group => group).Order());
        Assert.All(names, static name => Assert.Contains($"`{name}`", Page, StringComparison.Ordinal));
    });

    [Fact]
    public void Admit_RefusedField_FailsByName() => Assert.All(
        Fields.All.SelectMany(static type => type.Value[Treatment.Refused].Select(type.Key.FindFieldByName)),
        static field =>
        {
            var error = Assert.Throws<RpcException>(() => Fields.Admit(With(field)));
            Assert.Equal(StatusCode.Unimplemented, error.StatusCode);
            Assert.Contains(field.Name, error.Status.Detail, StringComparison.Ordinal);
        });

    /// <summary>A resource in which the field holds two bytes, which are both text and a message.</summary>
    private static IMessage With(FieldDescriptor field)
    {
        using var bytes = new MemoryStream();
        using var output = new CodedOutputStream(bytes);
        output.WriteTag(field.FieldNumber, WireFormat.WireType.LengthDelimited);
        output.WriteBytes(ByteString.CopyFrom(0x78, 1));
        output.Flush();
        return field.ContainingType.Parser.ParseFrom(bytes.ToArray());
    }
}
