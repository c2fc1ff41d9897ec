using System.Buffers;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Protocol.Tests.Messages;
using ClusterLog.Testing;

namespace ClusterLog.Protocol.Tests.Oracle;

/// <summary>Compares the generated codecs with the hand-written ones in this folder.</summary>
[Trait("Category", "Sweep")]
public class OracleTests
{
    private const int SamplesPerType = 150;

    private static readonly Dictionary<Type, IOldCodec> Old = typeof(OracleTests).Assembly.GetTypes()
        .Where(type => !type.IsInterface && type.GetInterface(typeof(IWireFields<>).FullName!) is not null)
        .Select(type => (type, (IOldCodec)Activator.CreateInstance(typeof(OldCodec<>).MakeGenericType(type))!))
        .Append((typeof(SecurityChange), new FieldsCodec<SecurityChange>(SecurityFields.Write, SecurityFields.ReadChange)))
        .Append((typeof(TenantChange), new FieldsCodec<TenantChange>(TenantFields.Write, TenantFields.ReadChange)))
        .ToDictionary();

    private delegate void Writer<in T>(ref WireWriter writer, T value);

    private interface IOldCodec
    {
        byte[] Encode(object value);

        object? Decode(byte[] bytes, out string? error);
    }

    [Fact]
    public void GoldenBytes_AreThoseOfTheOldCodecs() => new GoldenBytes(
            WireRecords.GoldenPath,
            value => Old[value.GetType()].Encode(value),
            (type, bytes) => Old[type].Decode(bytes, out _))
        .AssertCurrent(Old.Keys.OrderBy(type => type.Name, StringComparer.Ordinal), WireRecords.Samples(seed: 1));

    [Fact]
    public void GeneratedCodecs_BehaveAsTheOldOnes()
    {
        var current = WireRecords.Types.ToDictionary(type => type.Name);
        Assert.Equal(current.Keys.Order(), Old.Keys.Select(type => type.Name).Order());
        foreach (var (oldType, old) in Old)
        {
            var type = current[oldType.Name];
            var (oldSamples, samples, mutator) = (WireRecords.Samples(3), WireRecords.Samples(3), new WireSamples(4));
            for (var i = 0; i < SamplesPerType; i++)
            {
                var (oldValue, value) = (oldSamples.Next(oldType), samples.Next(type));
                Assert.Equal(WireDump.Of(oldValue), WireDump.Of(value));
                var bytes = old.Encode(oldValue);
                Assert.True(bytes.SequenceEqual(WireRecords.Encode(value)), $"{type.Name} {WireDump.Of(value)}");
                foreach (var input in mutator.Mutations(bytes, 16).Prepend(bytes))
                {
                    var oldRead = old.Decode(input, out var oldError);
                    var read = WireRecords.Decode(type, input, out var error);
                    oldError = oldError?.Replace("acks of 0, 1 or 2", "acks from 0 to 2", StringComparison.Ordinal);
                    var expected = (oldError, WireDump.Of(oldRead), Hex(oldRead, old.Encode));
                    var actual = (error, WireDump.Of(read), Hex(read, WireRecords.Encode));
                    Assert.True(expected == actual, $"{type.Name} {Convert.ToHexString(input)}\n{expected}\n{actual}");
                }
            }
        }

        static string Hex(object? value, Func<object, byte[]> encode) =>
            value is null ? "" : Convert.ToHexString(encode(value));
    }

    private sealed class FieldsCodec<T>(Writer<T> write, WireList.ReadEntry<T> read) : IOldCodec
    {
        public byte[] Encode(object value)
        {
            var output = new ArrayBufferWriter<byte>();
            var writer = new WireWriter(output);
            write(ref writer, (T)value);
            writer.Flush();
            return output.WrittenSpan.ToArray();
        }

        public object? Decode(byte[] bytes, out string? error)
        {
            var reader = new WireReader(bytes);
            var value = read(ref reader);
            error = reader.Error;
            return reader.Ok && reader.End ? value : null;
        }
    }

    private sealed class OldCodec<T> : IOldCodec
        where T : IWireFields<T>
    {
        public byte[] Encode(object value)
        {
            using var frame = new FrameBuffer();
            var writer = new WireWriter(frame);
            writer.WriteArrayHeader(T.FieldCount + ((T)value).AppendedFieldCount);
            ((T)value).Write(ref writer, frame);
            writer.Flush();
            var output = new ArrayBufferWriter<byte>();
            frame.CopyTo(output);
            return output.WrittenSpan.ToArray();
        }

        public object? Decode(byte[] bytes, out string? error)
        {
            var reader = new WireReader(bytes);
            var value = WireArray.Read<T>(ref reader);
            error = reader.Error;
            return reader.Ok && reader.End ? value : null;
        }
    }
}
