using System.Diagnostics;
using System.IO.MemoryMappedFiles;
using System.Text;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Ownership;
using Swarm.Agent.Triggers;
using Swarm.Agent.Wire;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.State.Triggers;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Triggers;

/// <summary>Which files a watcher fires, on a real folder and in fake time.</summary>
public sealed class FolderWatcherTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("swarm-watch-").FullName;
    private readonly ManualClock _time = new();
    private readonly List<string> _skipped = [];
    private readonly List<string> _changes = [];
    private TriggerRecord _trigger = null!;
    private FolderWatcher _watcher = null!;
    private Func<FileRights>? _rights;
    private string _fileSystem = "ext4";

    private string Folder => Path.Combine(_root, "in");

    private string Journal => Path.Combine(_root, "journal");

    private FileOwners Owners { get => field ??= new(new AgentFolders(_root)); set; }

    public void Dispose()
    {
        _watcher.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public void A_file_fires_once_it_is_closed_and_unchanged_and_never_again()
    {
        Begin(TriggerSamples.Folder);
        Write("a");
        Assert.Empty(Look(0));
        File.AppendAllText(Path.Combine(Folder, "a"), "more");
        Assert.Empty(Look(5));
        using (File.Open(Path.Combine(Folder, "a"), FileMode.Append))
        {
            Assert.Empty(Look(60));
        }

        Assert.Equal(["a"], Fire());
        File.SetUnixFileMode(Path.Combine(Folder, "a"), UnixFileMode.UserRead);
        Assert.Empty(Fire());
    }

    [Fact]
    public void A_file_that_inotify_has_seen_written_waits_for_its_close()
    {
        Begin(TriggerSamples.Folder);
        Write("a");
        Report("a", Inotify.Kinds.Created, Inotify.Kinds.Opened, Inotify.Kinds.Written);
        Assert.Empty(Look(0));
        Assert.Empty(Look(3600));

        Report("a", Inotify.Kinds.ClosedByWriter);

        Assert.Equal(["a"], Fire());
    }

    [Fact]
    public void A_file_that_another_host_may_be_writing_has_to_settle_for_longer()
    {
        _fileSystem = "nfs4";
        Begin(TriggerSamples.Folder with { UnseenSettleMicros = 120_000_000 });
        Write("remote", "local");
        Report("local", Inotify.Kinds.ClosedByWriter);

        Assert.Equal(["local"], Fire());
        Assert.Empty(Look(110));
        Assert.Equal(["remote"], Fire());
    }

    [Fact]
    public void An_own_file_on_a_local_disk_does_not_because_its_writers_are_in_proc()
    {
        Begin(TriggerSamples.Folder with { UnseenSettleMicros = 120_000_000 });
        Write("a");

        Assert.Equal(["a"], Fire());
    }

    [Fact]
    public void An_announced_file_is_listed_before_the_pause_ends_and_still_has_to_settle()
    {
        Begin(TriggerSamples.Folder);
        Assert.Empty(Look(0));
        Write("a");
        Assert.Empty(Look(0));
        Assert.Null(_watcher.UntilDue(_trigger.Terms));

        _changes.Add("a");

        Assert.Empty(Look(0));
        Assert.Equal(TimeSpan.FromMicroseconds(_trigger.Terms.SettleMicros), _watcher.UntilDue(_trigger.Terms));
        Assert.Single(Look(5));
    }

    [Fact]
    public async Task A_new_file_in_a_subfolder_ends_the_wait_and_is_named()
    {
        Begin(TriggerSamples.Folder);
        Write("sub/old");
        using FolderSignal signal = new(_watcher.Events, TimeProvider.System);
        Assert.Empty(signal.Take(Path.Combine(_root, "missing"), isRecursive: true));
        Assert.Empty(signal.Take(Folder, isRecursive: true));

        Write("sub/a");

        await signal.WaitAsync(TimeSpan.FromMinutes(1), CancellationToken.None);
        Assert.Equal(["sub/a"], signal.Take(Folder, isRecursive: true));
    }

    [Fact]
    public void A_firing_that_is_not_in_the_log_is_offered_again()
    {
        Begin(TriggerSamples.Folder);
        Write("a");
        Look(0);
        Assert.Single(Look(5));

        Restart();

        Assert.Equal(["a"], Fire());
    }

    [Fact]
    public void A_crash_before_the_journal_is_written_fires_nothing_twice()
    {
        Begin(TriggerSamples.Folder);
        Write("a", "b");
        Assert.Equal(["a"], Fire());
        File.SetUnixFileMode(Path.Combine(Folder, "a"), UnixFileMode.UserRead);
        File.AppendAllText(Journal, "torn record");

        Restart();
        Assert.Equal(["b"], Fire());
        Restart();
        Assert.Empty(Fire());
    }

    [Fact]
    public void A_new_host_without_the_journal_continues_from_the_cursor_in_the_log()
    {
        Begin(TriggerSamples.Folder);
        Write("a", "b", "c");
        Assert.Equal(["a", "b"], Fire().Concat(Fire()));
        File.Delete(Journal);

        Restart();

        Assert.Equal(["c"], Fire().Concat(Fire()));
    }

    [Fact]
    public void Files_whose_firings_a_restored_log_has_lost_fire_again()
    {
        Begin(TriggerSamples.Folder);
        Write("a", "b");
        Fire();
        TriggerRecord backup = _trigger;
        Assert.Equal(["b"], Fire().Concat(Fire()));
        _trigger = backup;

        Restart();

        Assert.Equal(["b"], Fire().Concat(Fire()));
    }

    [Fact]
    public void A_batch_waits_to_fill_but_not_forever()
    {
        Begin(TriggerSamples.Folder with { BatchSize = 2, BatchWaitMicros = 60_000_000 });
        Write("a", "b", "c");

        Assert.Equal(["a", "b"], Fire());
        Assert.Empty(Fire());
        Assert.Equal(["c"], Look(60).Select(file => file.Path));
    }

    [Fact]
    public void Only_regular_files_that_match_and_have_a_usable_name_fire()
    {
        Begin(TriggerSamples.Folder with { Pattern = "**/a*", BatchSize = 10 });
        Directory.CreateDirectory(Path.Combine(Folder, "sub", "a-folder"));
        Write("a 1.tif", "b", ".a", "a.part", "a\n", "sub/ä", "sub/a");
        File.CreateSymbolicLink(Path.Combine(Folder, "a-link"), Path.Combine(Folder, "b"));

        Assert.Equal(["a 1.tif", "sub/a"], Fire());
        Assert.Equal(["a\n", "a-link"], _skipped.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Files_from_before_the_trigger_do_not_fire()
    {
        Begin(TriggerSamples.Folder);
        Write("old");
        _trigger = _trigger with { Cursor = new TriggerFile("", long.MaxValue, 0) };
        Assert.Empty(Fire());

        Write("new");

        Assert.Equal(["new"], Fire());
    }

    [Theory]
    [InlineData("**/*")]
    [InlineData("**")]
    public void A_subfolder_whose_name_matches_is_searched(string pattern)
    {
        Begin(TriggerSamples.Folder with { Pattern = pattern, BatchSize = 10 });
        Write("a", "run/deep/b");

        Assert.Equal(["a", "run/deep/b"], Fire());
    }

    [Fact]
    public void With_a_journal_of_the_previous_release_only_the_missed_files_in_subfolders_fire()
    {
        Begin(TriggerSamples.Folder with { Pattern = "**/*" });
        Write("fired", "run/old");
        FileStat StatOf(string path) => FileCalls.Stat(Path.Combine(Folder, path), follow: false)!.Value;
        long addedMicros = (StatOf("run/old").ChangedNanos / 1000) + 1;
        _trigger = _trigger with { Fired = 1, Origin = (default, addedMicros) };
        string fired = $"5 {StatOf("fired").WrittenNanos} fired";
        new FiredFiles(Journal, 1).Add(1, [Digest.Of(Encoding.UTF8.GetBytes(fired)).Prefix]);
        do
        {
            Write("run/missed");
        }
        while (StatOf("run/missed").ChangedNanos / 1000 < addedMicros);

        Assert.Equal(["run/missed"], Fire().Concat(Fire()));
        Restart();
        Assert.Empty(Fire());
    }

    [Fact]
    public void A_folder_fires_once_for_each_marker_and_a_late_file_is_reported()
    {
        Begin(TriggerSamples.Folder with { Sets = new("done", "", 60_000_000) });
        Write("loose", "run/sub/a");
        Assert.Empty(Fire());
        Assert.Empty(_watcher.Backlog!.Incomplete);
        Look(60);
        Assert.Equal("'done' is missing", Assert.Single(_watcher.Backlog.Incomplete).Missing);

        Write("run/done");
        Assert.Equal(["run"], Fire());
        Restart();
        do
        {
            Write("run/late");
        }
        while (File.GetLastWriteTimeUtc($"{Folder}/run/late") <= File.GetLastWriteTimeUtc($"{Folder}/run/done"));

        Assert.Empty(Fire());
        Assert.Contains("touch 'done'", Assert.Single(_watcher.Backlog.Skipped).Fault, StringComparison.Ordinal);
        Write("run/done");
        Assert.Equal(["run"], Fire().Concat(Fire()));
        Assert.Empty(_watcher.Backlog.Skipped);
    }

    [Theory]
    [InlineData("sub/frame.part")]
    [InlineData(".frame.Ab3dE9")]
    [InlineData(".~tmp~/frame")]
    public void A_folder_with_a_marker_waits_for_temporary_and_open_files_and_says_so(string temporary)
    {
        Begin(TriggerSamples.Folder with { Sets = new("done", "", 0) });
        Write("run/done", "run/.env.sample", $"run/{temporary}");
        Bash("chmod -R go= run");
        Assert.Empty(Fire());
        Assert.Equal($"'{temporary}' has a temporary name", Assert.Single(_watcher.Backlog!.Incomplete).Missing);

        File.Move($"{Folder}/run/{temporary}", $"{Folder}/run/frame");
        using (File.Open($"{Folder}/run/frame", FileMode.Append))
        {
            Assert.Empty(Fire().Concat(Fire()));
            Assert.Equal("'frame' is open for writing", Assert.Single(_watcher.Backlog.Incomplete).Missing);
        }

        using MemoryMappedFile mapped = MemoryMappedFile.CreateFromFile($"{Folder}/run/frame", FileMode.Open, null, 99);
        using (mapped.CreateViewAccessor())
        {
            // This closes the descriptor.
            mapped.Dispose();
            Assert.Empty(Fire().Concat(Fire()));
        }

        Assert.Equal(["run"], Fire().Concat(Fire()));
        Assert.Empty(_watcher.Backlog.Incomplete);
    }

    [Fact]
    public void A_folder_without_a_marker_fires_when_all_its_files_have_settled()
    {
        Begin(TriggerSamples.Folder with { Sets = new("", "", 0) });
        Write("run/a", "run/sub/b.part");
        Assert.Empty(Fire());
        File.Move($"{Folder}/run/sub/b.part", $"{Folder}/run/sub/b");
        Assert.Empty(Look(5));
        using (File.Open($"{Folder}/run/sub/b", FileMode.Append))
        {
            Assert.Empty(Fire());
        }

        Assert.Equal(["run"], Fire().Concat(Fire()));
    }

    [Fact]
    public void Files_that_share_a_stem_fire_together()
    {
        Begin(TriggerSamples.Folder with { Pattern = "*.hdr", Sets = new("", ".hdr,.dat", 0) });
        Write("s0.dat", "s1.dat", "s1.hdr", "s1.txt");

        Assert.Equal(["s1.hdr", "s1.dat"], Fire());
        File.Delete($"{Folder}/s1.dat");
        Assert.Empty(Fire());
        Assert.Equal("'s0.hdr' is missing", Assert.Single(_watcher.Backlog!.Incomplete).Missing);
    }

    [Fact]
    public void A_folder_that_is_moved_in_is_examined_without_a_listing()
    {
        Begin(TriggerSamples.Folder with { Pattern = "**/*.tif" });
        Look(0);
        Write("moved/deep/a.tif", "unannounced.tif");
        _changes.Add("moved");

        Look(0);
        Assert.Equal(1, _watcher.Backlog!.Waiting);
        Look(1);
        Assert.Equal(2, _watcher.Backlog.Waiting);
    }

    [Fact]
    public void A_file_that_does_not_fit_the_template_blocks_no_other_and_fires_after_an_update()
    {
        Begin(TriggerSamples.Folder);
        TriggerDefinition plain = _trigger.Definition;
        ActivityInput[] inputs = [.. TriggerSamples.Reader.Inputs, new(DataRef.Parse("a://x"), "incoming/a")];
        ActivitySpec reader = TriggerSamples.Reader with { Inputs = inputs };
        _trigger = _trigger with { Definition = TriggerSamples.Define(plain.Terms, reader) };
        Write("a", "b");

        Assert.Equal(["b"], Fire().Concat(Fire()));
        Assert.Equal(["a"], _skipped);
        _trigger = _trigger with { Definition = plain };
        Assert.Equal(["a"], Fire());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Names_that_are_not_utf8_are_reported(bool takesFolders)
    {
        Begin(takesFolders
            ? TriggerSamples.Folder with { Sets = new("", "", 0) } : TriggerSamples.Folder with { Pattern = "*/*" });
        Bash(@"mkdir run $'5\xb5m' && touch run/$'5\xb5m'");

        Assert.Empty(Fire());
        Backlog backlog = _watcher.Backlog!;
        Bash("rm -r run 5*");

        Assert.Equal(2, backlog.Skipped.Count(set => set.Fault!.Contains("UTF-8", StringComparison.Ordinal)));
    }

    [Fact]
    public void The_trigger_of_a_colleague_fires_and_names_only_what_its_owner_may_see()
    {
        FileOwners owners = new(new AgentFolders(_root));
        _rights = () => new FileRights(new("ann", [CampaignOwner.Sandboxed]), owners, [_root], [], []);
        Begin(TriggerSamples.Folder with { Pattern = "**/*" });
        Look(0);
        Write("open", "private", "bobs", "closed/hidden", "closed/anns");
        Bash("chmod 755 . ..; chmod 644 open bobs closed/*; chmod 600 private; chmod 700 closed");
        foreach ((string name, string user) in new[] { ("bobs", "bob"), ("closed/anns", "ann") })
        {
            string path = Path.Combine(Folder, name);
            FileOwner owner = new(user, false, CampaignId.Parse("c"));
            owners.Add([(path, OwnedFile.Of(owner, default, FileCalls.Stat(path, follow: false)!.Value))]);
        }

        Assert.Equal(["closed/anns", "open"], Fire().Concat(Fire()).Concat(Fire()).Order());
        Assert.Equal("private", Assert.Single(_watcher.Backlog!.Skipped).Key);

        Bash("chmod o+r private");
        Assert.Equal(["private"], Fire());
        Assert.Null(_watcher.Problem);

        Bash("chmod 700 .");
        Assert.Empty(Fire());
        Assert.Contains($"hides the operator's files from {_trigger.Owner}", _watcher.Problem);
    }

    [Theory]
    [InlineData("**/*.a", null, "", "r/s.a")]
    [InlineData("**/*", null, ".a,.b", "r/s.a r/s.b")]
    [InlineData("*", "", "", "r")]
    [InlineData("*", "s.b", "", "r")]
    public void The_files_of_a_trigger_s_own_campaigns_do_not_fire_it(
        string pattern, string? marker, string suffixes, string expected)
    {
        Begin(TriggerSamples.Folder with
        {
            Pattern = pattern,
            Sets = marker is null && suffixes.Length == 0 ? null : new(marker ?? "", suffixes, 0),
        });
        Write("r/s.a", "r/s.b");
        Assert.Equal(expected.Split(' '), Fire());

        Publish("frames-1-0000000a", "r/s.a", "r/out/t.a", "r/out/t.b", "new/s.a", "new/s.b", "half/s.a");
        Assert.Empty(Fire());
        _watcher.Dispose();
        Owners = new(new AgentFolders(_root));
        Restart();
        Assert.Empty(Fire());
        Assert.Equal(0, _watcher.Backlog!.Skipped.Count + _watcher.Backlog.Incomplete.Count);

        Write("r/s.a", "r/s.b");
        Assert.Equal(expected.Split(' '), Fire());
        Publish("frames-2-1-0000000a", "new/s.a", "new/s.b");
        Assert.StartsWith("new", Fire()[0], StringComparison.Ordinal);
    }

    private void Bash(string script)
    {
        using Process bash = Process.Start(new ProcessStartInfo("bash", ["-c", script]) { WorkingDirectory = Folder })!;
        bash.WaitForExit();
    }

    private void Begin(TriggerTerms terms)
    {
        Directory.CreateDirectory(Folder);
        _trigger = new(TriggerSamples.Define(terms with { SettleMicros = 5_000_000 }), CampaignOwner.Local, 0);
        Restart();
    }

    private void Restart() => _watcher = new FolderWatcher(
        Journal, _ => Folder, Owners, new FileDigestCache(), _time, (path, _) => _skipped.Add(path))
    {
        FileSystemOf = _ => new(_fileSystem),
    };

    private void Report(string path, params Inotify.Kinds[] kinds) =>
        Array.ForEach(kinds, kind => _watcher.Events.Add(path, new(1, kind, 0, path)));

    private void Publish(string campaign, params string[] paths)
    {
        foreach (string path in paths.Select(path => Path.Combine(Folder, path)))
        {
            FileStat? before = FileCalls.Stat(path, follow: false);
            Write(path);
            OwnedFile file = OwnedFile.Of(
                FileOwner.Of(_trigger.Owner, CampaignId.Parse(campaign)),
                Digest.Of(File.ReadAllBytes(path)),
                FileCalls.Stat(path, follow: false)!.Value);
            Owners.Add([(path, file with { Original = before is { } old ? (old.SizeBytes, old.WrittenNanos) : null })]);
        }
    }

    private void Write(params string[] paths)
    {
        foreach (string path in paths)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(Folder, path))!);
            File.AppendAllText(Path.Combine(Folder, path), path);
        }
    }

    private TriggerFile[] Look(int afterSeconds)
    {
        _time.Seconds += afterSeconds;
        _watcher.Refresh(_trigger, _rights?.Invoke(), (_, _) => [.. _changes], CancellationToken.None);
        _changes.Clear();
        CampaignGraph template = TriggerCodec.Decode(_trigger.Definition.Bytes).Template;
#pragma warning disable VSTHRD002 // It runs on the thread pool, and needs nothing from this thread.
        return Task.Run(() => _watcher.NextAsync(_trigger.Definition, template, CancellationToken.None)).Result;
#pragma warning restore VSTHRD002
    }

    // Lets the files settle, and applies the firing as the log would.
    private string[] Fire()
    {
        Look(1);
        TriggerFile[] files = Look(5);
        _trigger = files.Length == 0 ? _trigger : _trigger with
        {
            Fired = _trigger.Fired + 1,
            Cursor = files[^1],
            LastMarks = [.. files.SelectMany(file => file.GetMarks())],
        };
        return [.. files.Select(file => file.Path)];
    }

    private sealed class ManualClock : TimeProvider
    {
        internal long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}
