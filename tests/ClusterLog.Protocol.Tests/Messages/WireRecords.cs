using System.Buffers;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Testing;

namespace ClusterLog.Protocol.Tests.Messages;

/// <summary>Encodes and decodes any generated record of the protocol, as an array of its fields.</summary>
internal static class WireRecords
{
    public const string GoldenPath = "tests/ClusterLog.Protocol.Tests/Golden/records.txt";

    private static readonly Dictionary<Type, ICodec> Codecs = typeof(ApiRegistry).Assembly.GetTypes()
        .Where(type => !type.IsInterface && type.GetInterface(typeof(IWireFields<>).Name) is not null)
        .ToDictionary(type => type, type => (ICodec)Activator.CreateInstance(typeof(Codec<>).MakeGenericType(type))!);

    private interface ICodec
    {
        void Write(ref WireWriter writer, object value);

        object Read(ref WireReader reader);
    }

    /// <summary>Every message and internal record. The public records are nested in them.</summary>
    public static IEnumerable<Type> Types => Codecs.Keys.OrderBy(type => type.Name, StringComparer.Ordinal);

    public static WireSamples Samples(int seed) => new WireSamples(seed)
        .With<ReadRangeRequest>("BytesMax", samples => Math.Max(1, samples.Next<int>()))
        .With<PendingClaim>("RecordsMax", samples => Math.Max(1, samples.Next<int>()))
        .With(samples => new CatalogChange(
            samples.Next<CatalogAction>(), samples.Next<CatalogEntry>(), samples.Next<long>()))
        .With(samples => samples.Create<CatalogEntry>() with
        {
            CheckedTargets = samples.Fill == SampleFill.All ? CatalogEntry.NoAccess : samples.Random.Next(2),
        });

    public static byte[] Encode(object value)
    {
        using var frame = new FrameBuffer();
        var writer = new WireWriter(frame);
        Codecs[value.GetType()].Write(ref writer, value);
        writer.Flush();
        var output = new ArrayBufferWriter<byte>();
        frame.CopyTo(output);
        return output.WrittenSpan.ToArray();
    }

    /// <summary>Null if the bytes are rejected.</summary>
    public static object? Decode(Type type, byte[] bytes) => Decode(type, bytes, out _);

    public static object? Decode(Type type, byte[] bytes, out string? error)
    {
        var reader = new WireReader(bytes);
        var value = Codecs[type].Read(ref reader);
        error = reader.Error;
        return reader.Ok && reader.End ? value : null;
    }

    private sealed class Codec<T> : ICodec
        where T : IWireFields<T>
    {
        public void Write(ref WireWriter writer, object value)
        {
            writer.WriteArrayHeader(((T)value).CountFields());
            ((T)value).WriteFields(ref writer);
        }

        public object Read(ref WireReader reader) => T.ReadFields(ref reader, reader.ReadArrayHeader());
    }
}
