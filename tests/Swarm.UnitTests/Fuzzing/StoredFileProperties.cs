using System.Formats.Tar;
using System.Text;
using FsCheck;
using FsCheck.Fluent;
using Swarm.Agent.Replication;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Trust;
using Swarm.Agent.Triggers;
using Swarm.Model;
using Swarm.UnitTests.Security;
using Xunit;

namespace Swarm.UnitTests.Fuzzing;

/// <summary>What Swarm writes and reads again: journals, manifests, backups, trust lists and tokens.</summary>
public sealed class StoredFileProperties : IDisposable
{
    private readonly ScratchFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task FiredFiles_keeps_the_complete_records_of_any_journal_and_appends_after_them()
    {
        string path = _folder.Write("fired", []);
        FiredFiles written = new(path, 0);
        written.Add(0, []);
        written.Add(1, [1, 2, ulong.MaxValue]);
        written.Add(5, [3]);
        byte[] sample = File.ReadAllBytes(path);
        ulong[] marks = [1, 2, ulong.MaxValue, 3];

        await Fuzz.CheckAsync("FiredFiles", 50, Mutations.OfBytes(sample), bytes =>
        {
            FiredFiles journal = new(_folder.Write("fired", bytes), 9);
            (long covered, ulong[] kept) = (journal.Covered, [.. marks.Where(journal.Contains)]);
            Assert.InRange(covered, -1, 9);
            if (sample.AsSpan().StartsWith(bytes))
            {
                Assert.Equal(marks[..(bytes.Length switch { 80 => 4, >= 56 => 3, _ => 0 })], kept);
            }

            journal.Add(10, [77]);
            FiredFiles reopened = new(path, 10);
            Assert.Equal(10, reopened.Covered);
            Assert.Equal([.. kept, 77], marks.Append(77UL).Where(reopened.Contains));
            return covered == 5;
        });
    }

    [Fact]
    public async Task A_manifest_survives_a_round_trip_and_damage_is_refused_as_malformed()
    {
        Gen<OutputFile> files =
            from path in Mutations.Words
            from size in Gen.Elements(0, 1, long.MaxValue)
            from flags in Gen.Choose(0, 15)
            select new OutputFile(path, size, Digest.Of([(byte)flags]), flags % 2 == 1)
            {
                IsDirectory = (flags & 2) != 0,
                WriteOrder = flags >> 2,
            };

        await Fuzz.CheckAsync(
            "OutputManifest",
            500,
            from all in files.ArrayOf()
            from damaged in Mutations.OfBytes(OutputManifest.Encode(all))
            select (all, damaged),
            input =>
            {
                Assert.Equal(input.all, OutputManifest.Decode(OutputManifest.Encode(input.all)));
                return Fuzz.Accepts<FormatException>(() => OutputManifest.Decode(input.damaged));
            });
    }

    [Fact]
    public async Task A_damaged_backup_opens_or_is_refused()
    {
        string digest = Digest.Of("data"u8).ToString();
        string manifest = $$$"""
            {"format": 1, "swarm": "s", "created": "2026-01-01T00:00:00Z", "streams": [
              {"config": {"name": "LOG"}, "state": {"last_seq": 7}, "sha256": "{{{digest}}}"},
              {"config": {"name": "OBJ"}, "state": {"last_seq": 1}, "sha256": "{{{digest}}}"}]}
            """;

        await Fuzz.CheckAsync(
            "LogBackup",
            100,
            Gen.OneOf(Mutations.OfBytes(Archive(manifest)), Mutations.OfText(manifest).Select(Archive)),
            bytes => Fuzz.AcceptsAsync<SwarmException>(async () =>
            {
                LogBackup backup = await LogBackup.OpenAsync(_folder.Write("backup", bytes), default);
                Assert.Equal(2, backup.Streams.Count);
            }));
    }

    [Fact]
    public async Task A_damaged_trust_list_parses_or_is_refused_as_malformed()
    {
        using AuthorityFixture authority = new();
        string text = authority.Authority.TrustText;
        byte[] document = TrustDocument.Write(SignedTrust.Parse(text).Bundle);
        Gen<string> inner = Mutations.OfFile(Encoding.UTF8.GetString(document))
            .Select(bytes => $$"""{"document": "{{Convert.ToBase64String(bytes)}}", "signatures": []}""");

        await Fuzz.CheckAsync("SignedTrust", 200, Gen.OneOf(Mutations.OfText(text), inner), damaged =>
            Fuzz.Accepts<FormatException>(() => SignedTrust.Parse(damaged)));
    }

    [Fact]
    public async Task A_damaged_enrolment_token_parses_or_is_refused_as_malformed()
    {
        string text = new EnrolmentToken(PrincipalKind.Agent, "hpc", Digest.Of("a"u8), new byte[16], "host:7411").Text;

        await Fuzz.CheckAsync("EnrolmentToken", 1000, Mutations.OfText(text), damaged =>
            Fuzz.Accepts<FormatException>(() => EnrolmentToken.Parse(damaged)));
    }

    // A backup's own tar format records the time and the process id, so the inputs of a seed would vary.
    private static byte[] Archive(string manifest)
    {
        using MemoryStream bytes = new();
        using (TarWriter tar = new(bytes))
        {
            foreach (string name in (string[])["LOG", "OBJ", "manifest.json"])
            {
                using MemoryStream content = new(Encoding.UTF8.GetBytes(name == "manifest.json" ? manifest : "data"));
                tar.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, name)
                {
                    DataStream = content,
                    ModificationTime = DateTimeOffset.UnixEpoch,
                });
            }
        }

        return bytes.ToArray();
    }
}
