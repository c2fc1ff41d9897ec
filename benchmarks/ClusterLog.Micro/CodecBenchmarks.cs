using System.Buffers;
using BenchmarkDotNet.Attributes;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Micro;

/// <summary>
/// MessagePack as records are written in it: an array of a number, a key, a value of 100 bytes and nil. Figures are for one.
/// </summary>
[MemoryDiagnoser]
public class CodecBenchmarks
{
    private const int Records = 100;

    private readonly FrameBuffer _output = new();
    private readonly byte[] _key = new byte[16];
    private readonly byte[] _value = new byte[100];
    private byte[] _written = [];

    [GlobalSetup]
    public void Prepare()
    {
        Write();
        var written = new ArrayBufferWriter<byte>();
        _output.CopyTo(written);
        _written = written.WrittenSpan.ToArray();
    }

    [GlobalCleanup]
    public void Dispose() => _output.Dispose();

    [Benchmark(OperationsPerInvoke = Records)]
    public void Write()
    {
        _output.Reset();
        var writer = new WireWriter(_output);
        for (var i = 0; i < Records; i++)
        {
            writer.WriteArrayHeader(4);
            writer.Write(1_000L * i);
            writer.WriteBinary(_key);
            writer.WriteBinary(_value);
            writer.WriteNil();
        }

        writer.Flush();
    }

    [Benchmark(OperationsPerInvoke = Records)]
    public long Read()
    {
        var reader = new WireReader(_written);
        long sum = 0;
        for (var i = 0; i < Records; i++)
        {
            sum += reader.ReadArrayHeader() + reader.ReadInt64();
            sum += reader.ReadBinary().Length + reader.ReadBinary().Length;
            sum += reader.TryReadNil() ? 1 : 0;
        }

        return reader.Ok ? sum : throw new InvalidOperationException(reader.Error);
    }

    [Benchmark(OperationsPerInvoke = Records)]
    public long Skip()
    {
        var reader = new WireReader(_written);
        for (var i = 0; i < Records; i++)
        {
            reader.Skip();
        }

        return reader.Ok ? reader.Consumed : throw new InvalidOperationException(reader.Error);
    }
}
