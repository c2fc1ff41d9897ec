using System.Buffers;
using System.Collections.Immutable;
using System.Runtime.InteropServices;
using ClusterLog.Protocol.Frames;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Protocol.Messages;

/// <summary>Lists of any length in a message: an array of values, or of arrays of fields.</summary>
internal static class WireList
{
    // A count is only a claim until the entries are there, so lists grow with what was read and not with the claim.
    private const int InitialCapacityMax = 16;

    /// <summary>Reads one entry.</summary>
    public delegate T ReadEntry<out T>(ref WireReader reader);

    /// <summary>Reads a list whose entries are arrays of fields.</summary>
    public static IReadOnlyList<T> Read<T>(ref WireReader reader)
        where T : IWireFields<T> => Read(ref reader, WireArray.Read<T>);

    /// <summary>The same into a list of the caller's, which it returns.</summary>
    public static List<T> ReadInto<T>(ref WireReader reader, List<T> entries)
        where T : IWireFields<T>
    {
        var count = reader.ReadArrayHeader();
        for (var i = 0; i < count && reader.Ok; i++)
        {
            entries.Add(WireArray.Read<T>(ref reader));
        }

        return entries;
    }

    /// <summary>Reads a list; it ends at the first entry that fails.</summary>
    public static IReadOnlyList<T> Read<T>(ref WireReader reader, ReadEntry<T> read)
    {
        var count = reader.ReadArrayHeader();
        if (count == 0)
        {
            return [];
        }

        var entries = new List<T>(Math.Min(count, InitialCapacityMax));
        for (var i = 0; i < count && reader.Ok; i++)
        {
            entries.Add(read(ref reader));
        }

        return entries;
    }

    /// <summary>Reads a list as an immutable array, which is empty if an entry fails.</summary>
    public static ImmutableArray<T> ReadImmutable<T>(ref WireReader reader, ReadEntry<T> read)
    {
        // The reader has checked the count against its limit and against the remaining bytes.
        var count = reader.ReadArrayHeader();
        if (count == 0)
        {
            return [];
        }

        var entries = new T[count];
        for (var i = 0; i < count; i++)
        {
            entries[i] = read(ref reader);
            if (!reader.Ok)
            {
                return [];
            }
        }

        return ImmutableCollectionsMarshal.AsImmutableArray(entries);
    }

    /// <summary>Reads a list of integers of 32 bits.</summary>
    public static IReadOnlyList<int> ReadInts(ref WireReader reader) =>
        Read(ref reader, static (ref WireReader entry) => entry.ReadInt32());

    /// <summary>Reads a list of integers of 64 bits.</summary>
    public static IReadOnlyList<long> ReadLongs(ref WireReader reader) =>
        Read(ref reader, static (ref WireReader entry) => entry.ReadInt64());

    /// <summary>Reads a list of error codes.</summary>
    public static IReadOnlyList<ErrorCode> ReadErrors(ref WireReader reader) =>
        Read(ref reader, static (ref WireReader entry) => (ErrorCode)entry.ReadInt16());

    /// <summary>Reads a list of texts.</summary>
    public static IReadOnlyList<string> ReadStrings(ref WireReader reader) =>
        Read(ref reader, static (ref WireReader entry) => entry.ReadString());

    /// <summary>Reads a list of binaries, each a slice of the frame.</summary>
    public static IReadOnlyList<ReadOnlySequence<byte>> ReadBinaries(ref WireReader reader) =>
        Read(ref reader, static (ref WireReader entry) => entry.ReadBinary());

    /// <summary>Writes a list whose entries are arrays of fields.</summary>
    public static void Write<T>(ref WireWriter writer, FrameBuffer frame, IReadOnlyList<T> entries)
        where T : IWireFields<T>
    {
        writer.WriteArrayHeader(entries.Count);
        for (var i = 0; i < entries.Count; i++)
        {
            writer.WriteArrayHeader(T.FieldCount + entries[i].AppendedFieldCount);
            entries[i].Write(ref writer, frame);
        }
    }

    /// <summary>Writes a list of integers.</summary>
    public static void WriteInts(ref WireWriter writer, IReadOnlyList<int> values)
    {
        writer.WriteArrayHeader(values.Count);
        for (var i = 0; i < values.Count; i++)
        {
            writer.Write(values[i]);
        }
    }

    /// <summary>Writes a list of integers of 64 bits.</summary>
    public static void WriteLongs(ref WireWriter writer, IReadOnlyList<long> values)
    {
        writer.WriteArrayHeader(values.Count);
        for (var i = 0; i < values.Count; i++)
        {
            writer.Write(values[i]);
        }
    }

    /// <summary>Writes a list of error codes.</summary>
    public static void WriteErrors(ref WireWriter writer, IReadOnlyList<ErrorCode> values)
    {
        writer.WriteArrayHeader(values.Count);
        for (var i = 0; i < values.Count; i++)
        {
            writer.Write((short)values[i]);
        }
    }

    /// <summary>Writes a list of texts.</summary>
    public static void WriteStrings(ref WireWriter writer, IReadOnlyList<string> values)
    {
        writer.WriteArrayHeader(values.Count);
        for (var i = 0; i < values.Count; i++)
        {
            writer.Write(values[i]);
        }
    }

    /// <summary>Writes a list of binaries whose bytes go to the output uncopied.</summary>
    public static void WriteBulks(
        ref WireWriter writer, FrameBuffer frame, IReadOnlyList<ReadOnlySequence<byte>> values)
    {
        writer.WriteArrayHeader(values.Count);
        for (var i = 0; i < values.Count; i++)
        {
            WriteBulk(ref writer, frame, values[i]);
        }
    }

    /// <summary>Writes one binary whose bytes go to the output uncopied.</summary>
    public static void WriteBulk(ref WireWriter writer, FrameBuffer frame, in ReadOnlySequence<byte> value)
    {
        writer.WriteBinaryHeader(checked((int)value.Length));
        writer.Flush();
        frame.AppendBulk(value);
    }
}
