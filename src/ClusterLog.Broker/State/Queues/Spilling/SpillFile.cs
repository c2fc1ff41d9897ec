namespace ClusterLog.Broker.State.Queues.Spilling;

/// <summary>
/// The index of one file of spilled records, which covers a range of offsets. It takes four bytes for each offset: 24
/// bits for the position, and 8 for the length on a logarithmic scale. Thread safe.
/// </summary>
/// <param name="first">Its lowest offset.</param>
internal sealed class SpillFile(string path, long first)
{
    private const int BytesMax = 1 << 24;
    private const int OffsetsMax = 1 << 20;
    private const int PageOffsets = 256;
    private const int PageBytes = (PageOffsets * sizeof(uint)) + 32;
    private const int HeaderMemoryBytes = ExcerptBuilder.HeaderBytes + 48;
    private const double CodesPerDoubling = 10;

    // Code 0 stands for no record.
    private static readonly int[] Lengths =
        [.. Enumerable.Range(0, 256).Select(static code => (int)Math.Pow(2, code / CodesPerDoubling))];

    private readonly Lock _lock = new();
    private readonly List<uint[]?> _pages = [];
    private readonly List<long> _headerOffsets = [];
    private readonly List<byte[]> _headers = [];

    public string Path => path;

    public long First { get; } = first;

    /// <summary>One past its highest offset.</summary>
    public long End { get; private set; } = first;

    /// <summary>The bytes on disk.</summary>
    public int Length { get; private set; }

    /// <summary>About how much memory the index takes.</summary>
    public long IndexBytes { get; private set; }

    /// <summary>Whether a chunk may span from one offset to another, and still fit into a new file.</summary>
    public static bool CanSpan(long first, long last) => last - first < OffsetsMax;

    /// <summary>Whether a chunk of higher offsets can be appended.</summary>
    public bool Fits(SpillChunk chunk) => Length + chunk.Bytes.Length <= BytesMax && CanSpan(First, chunk.End - 1);

    /// <summary>A chunk was written to the end of the file.</summary>
    public void Append(SpillChunk chunk)
    {
        lock (_lock)
        {
            foreach (var (offset, position, length) in chunk.Records)
            {
                var (page, at) = Math.DivRem((int)(offset - First), PageOffsets);
                var found = Array.BinarySearch(Lengths, length);
                var code = found >= 0 ? found : ~found;
                PageAt(page)[at] = ((uint)(Length + position) << 8) | (uint)code;
            }

            foreach (var (offset, header) in chunk.Headers)
            {
                _headerOffsets.Add(offset);
                _headers.Add(header);
                IndexBytes += HeaderMemoryBytes;
            }

            Length += chunk.Bytes.Length;
            End = chunk.End;
        }
    }

    /// <summary>Null if it has no record with this offset.</summary>
    public SpillPlace? Find(long offset)
    {
        lock (_lock)
        {
            if (offset < First || offset >= End)
            {
                return null;
            }

            var (page, at) = Math.DivRem((int)(offset - First), PageOffsets);
            var entry = _pages[page]?[at] ?? 0;
            if (entry == 0)
            {
                return null;
            }

            var found = _headerOffsets.BinarySearch(offset);
            var preceding = found >= 0 ? found : ~found - 1;
            var header = preceding >= 0 ? _headers[preceding] : null;
            return new SpillPlace(offset, this, (int)(entry >> 8), Lengths[entry & 0xff], header);
        }
    }

    private uint[] PageAt(int number)
    {
        while (_pages.Count <= number)
        {
            _pages.Add(null);
            IndexBytes += IntPtr.Size;
        }

        if (_pages[number] is not { } page)
        {
            page = _pages[number] = new uint[PageOffsets];
            IndexBytes += PageBytes;
        }

        return page;
    }
}
