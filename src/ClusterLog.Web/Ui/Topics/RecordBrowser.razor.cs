using ClusterLog.Client;
using ClusterLog.Client.Managing;
using ClusterLog.Protocol;
using ClusterLog.Web.Records;
using ClusterLog.Web.Ui.Controls;
using Microsoft.AspNetCore.Components;

namespace ClusterLog.Web.Ui.Topics;

/// <summary>Browses, searches or tails a topic. The address holds the query, and a new query cancels the running one.</summary>
public sealed partial class RecordBrowser
{
    private Query _form = new();
    private (Query Query, bool IsLive, int Version)? _applied;
    private IReadOnlyList<RecordRow> _rows = [];
    private RecordSearch? _search;
    private RecordTail? _tail;
    private CancellationTokenSource? _running;
    private bool _wantsRestart;
    private bool _wantsPage;
    private int _offline;
    private string? _heldWarning;
    private string? _downloadFrom;

    [Parameter, EditorRequired] public string Topic { get; set; } = "";

    /// <summary>A change runs the search again.</summary>
    [Parameter] public int Version { get; set; }

    protected override TimeSpan PollInterval => IsLive ? TimeSpan.FromSeconds(1) : Timeout.InfiniteTimeSpan;

    [SupplyParameterFromQuery] private string? From { get; set; }
    [SupplyParameterFromQuery] private string? Partition { get; set; }
    [SupplyParameterFromQuery] private string? Type { get; set; }
    [SupplyParameterFromQuery] private string? Key { get; set; }
    [SupplyParameterFromQuery] private string? Header { get; set; }
    [SupplyParameterFromQuery] private string? Text { get; set; }
    [SupplyParameterFromQuery] private string? Where { get; set; }
    [SupplyParameterFromQuery] private string? Live { get; set; }
    [SupplyParameterFromQuery] private string? Record { get; set; }

    private bool IsLive => Live is not null;

    private Query Wanted => new()
    {
        From = From ?? "",
        Partition = Partition ?? "",
        Type = Type ?? "",
        Key = Key ?? "",
        Header = Header ?? "",
        Text = Text ?? "",
        Where = Where ?? "",
    };

    protected override void OnParametersSet()
    {
        var wanted = (Wanted, IsLive, IsLive ? 0 : Version);
        if (_applied != wanted)
        {
            (_applied, _form) = (wanted, Wanted);
            Restart();
        }
    }

    protected override async Task LoadAsync(CancellationToken cancellationToken)
    {
        using var running = _running = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            if (_wantsRestart || (_search is null && _tail is null))
            {
                await StartAsync(Wanted, running.Token);
            }

            if (_tail is not null)
            {
                await _tail.PollAsync((await DescribeAsync(running.Token)).Spans, running.Token);
                _rows = _tail.Rows;
            }
            else if (_wantsPage)
            {
                _wantsPage = false;
                StateHasChanged();
                await FillPageAsync(_search!, running.Token);
            }
        }
        catch (OperationCanceledException) when (running.IsCancellationRequested)
        {
            // The user cancelled before any record was read.
        }
        finally
        {
            _running = null;
        }
    }

    private static string IdOf(RecordRow row) => $"{row.Partition}-{row.Offset}";

    /// <summary>Searches until the page is full or the topic ends, and shows the progress after each step.</summary>
    private async Task FillPageAsync(RecordSearch search, CancellationToken cancellationToken)
    {
        _rows = await search.NextAsync(cancellationToken);
        while (_rows.Count < RecordSearch.RowsMax && search.Remaining > 0 && !cancellationToken.IsCancellationRequested)
        {
            StateHasChanged();
            _rows = [.. _rows, .. await search.NextAsync(cancellationToken)];
        }
    }

    private string DownloadLink(string format) => Navigation.GetUriWithQueryParameters(
        $"/download/topics/{Uri.EscapeDataString(Topic)}/search",
        new Dictionary<string, object?>
        {
            ["format"] = format,
            ["from"] = _downloadFrom,
            ["partition"] = Partition,
            ["type"] = Type,
            ["key"] = Key,
            ["header"] = Header,
            ["text"] = Text,
            ["where"] = Where,
        });

    private async Task StartAsync(Query query, CancellationToken cancellationToken)
    {
        (_wantsRestart, _wantsPage, _search, _tail, _rows) = (false, true, null, null, []);
        _heldWarning = null;
        StateHasChanged();
        var (reader, spans) = await DescribeAsync(cancellationToken);
        var filter = new RecordFilter(query.Key, query.Header, query.Text, query.Where, query.Type);
        if (IsLive)
        {
            _tail = new(spans, added => new(reader.ReadDecodedAsync, added, filter, isNewestFirst: true, Time));
            return;
        }

        var held = await TopicReader.FindHeldAsync(Client.Admin, Topic, spans, cancellationToken);
        _heldWarning = HeldOffsets.Warning(held);
        var isNewestFirst = query.From.Trim() is "" or "newest" or "latest";
        spans = isNewestFirst ? spans : await reader.FromAsync(
            spans, await FindStartAsync(query.From, spans, cancellationToken), cancellationToken);
        _downloadFrom = isNewestFirst ? null : query.From.Trim();
        if (RecordId.TryParse(query.From.Trim(), out _))
        {
            _downloadFrom = $"{spans[0].Start}";
        }

        _search = new(reader.ReadDecodedAsync, spans, filter, isNewestFirst, Time);
    }

    private async Task<StartPosition> FindStartAsync(
        string from, OffsetSpan[] spans, CancellationToken cancellationToken)
    {
        if (!RecordId.TryParse(from.Trim(), out var id))
        {
            return FormInput.Position("From", from, Client.Options.TimeProvider);
        }

        return spans is [var only] && _offline == 0
            ? StartPosition.AtOffset(await Client.GetLog(Topic, only.Partition).FindOffsetAsync(id, cancellationToken))
            : throw new FormatException("A record id belongs to one partition. Enter one that has a leader.");
    }

    private async Task<(TopicReader Reader, OffsetSpan[] Spans)> DescribeAsync(CancellationToken cancellationToken)
    {
        var partition = FormInput.Number("The partition", Partition);
        var topic = await Client.Admin.DescribeTopicAsync(Topic, cancellationToken);
        if (partition >= topic.Partitions.Count)
        {
            throw new FormatException($"The partition must be from 0 to {topic.Partitions.Count - 1}.");
        }

        var spans = TopicReader.SpansOf(topic, partition);
        _offline = (partition is null ? topic.Partitions.Count : 1) - spans.Length;
        return (Session.OpenReader(Topic, topic.Id), spans);
    }

    private void Submit(bool isLive)
    {
        if (_form == Wanted && isLive == IsLive)
        {
            Restart();
            return;
        }

        (string Name, string Value)[] query =
        [
            ("from", _form.From), ("partition", _form.Partition), ("key", _form.Key), ("header", _form.Header), ("text", _form.Text),
            ("type", _form.Type), ("where", _form.Where), ("live", isLive ? "1" : ""), ("record", ""),
        ];
        Navigation.NavigateTo(Navigation.GetUriWithQueryParameters(
            query.ToDictionary(static one => one.Name, static object? (one) => one.Value is "" ? null : one.Value)));
    }

    private void Restart()
    {
        _wantsRestart = true;
        _running?.Cancel();
        Refresh();
    }

    private void NextPage()
    {
        // A second click would replace a page before it is seen.
        _wantsPage |= _running is null;
        Refresh();
    }

    private sealed record Query
    {
        public string From { get; set; } = "";
        public string Partition { get; set; } = "";
        public string Type { get; set; } = "";
        public string Key { get; set; } = "";
        public string Header { get; set; } = "";
        public string Text { get; set; } = "";
        public string Where { get; set; } = "";
    }
}
