using System.Globalization;
using System.IO.Enumeration;
using FsCheck.Fluent;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Triggers;
using Swarm.Analysis.Ai;
using Swarm.Cli.Policy;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Sdk.Authoring;
using Xunit;

namespace Swarm.UnitTests.Fuzzing;

/// <summary>What people type on one line: patterns, durations, sizes, references, weights and schedules.</summary>
public sealed class ValueProperties
{
    [Fact]
    public Task OutputGlob_takes_any_pattern_and_an_escaped_path_matches_itself() => Fuzz.CheckAsync(
        "OutputGlob",
        300,
        Mutations.OfText("**/*.txt", "a/**", "[!a-c]?/\\*[]x-]*", "*a*a*b/**/**/c")
            .Zip(Mutations.OfText("a/b.txt", "d1/*x", "aaab/.h/c"))
            .Where(input => input.Item1.Length <= RefPath.MaxLength && input.Item2.Length <= RefPath.MaxLength),
        input =>
        {
            (string pattern, string path) = input;
            string escaped = string.Concat(path.Select(c => c is '*' or '?' or '[' or '\\' ? $"\\{c}" : $"{c}"));
            Assert.True(new OutputGlob(escaped).Covers(path));
            return new OutputGlob(pattern).Covers(path);
        });

    [Fact]
    public Task OutputGlob_matches_a_name_as_the_framework_does() => Fuzz.CheckAsync(
        "OutputGlob-reference",
        2000,
        Gen.Elements("a", "b", "*", "?").NonEmptyListOf().Select(parts => string.Concat(parts.Take(6)))
            .Zip(Gen.Elements("a", "b").NonEmptyListOf().Select(parts => string.Concat(parts.Take(6)))),
        input =>
        {
            bool matches = FileSystemName.MatchesSimpleExpression(input.Item1, input.Item2);
            Assert.Equal(matches, new OutputGlob(input.Item1).Covers(input.Item2));
            return matches;
        });

    [Fact]
    public Task DurationParser_gives_nothing_or_a_duration_that_survives_a_round_trip() => Fuzz.CheckAsync(
        "DurationParser",
        1000,
        Mutations.OfText("90s", "1h30m", "1.5 hours", "250ms", "2 weeks 3 days", "48:00:00", "2-00:30", "1.02:03:04.5"),
        text =>
        {
            if (DurationParser.Read(text) is not { } span)
            {
                return false;
            }

            Assert.True(span >= TimeSpan.Zero);
            Assert.Equal(span, DurationParser.Read(span.ToString("c", CultureInfo.InvariantCulture)));
            return true;
        });

    [Fact]
    public Task DurationParser_reads_every_form_of_a_duration_alike() =>
        Fuzz.CheckValidAsync("DurationParser-forms", 500, Gen.Choose(0, 999_999_999), seconds =>
        {
            TimeSpan span = TimeSpan.FromSeconds(seconds);
            string[] forms =
            [
                $"{span.Days}d{span.Hours}h{span.Minutes}m{span.Seconds}s",
                $"{span.Days / 7} Weeks {span.Days % 7} d {span.Hours} hr {span.Minutes} MIN {span.Seconds}000 ms",
                $"{span.Days}-{span:hh\\:mm\\:ss}",
                $"{(int)span.TotalHours}:{span:mm\\:ss}",
            ];
            Assert.All(forms, form => Assert.Equal(span, DurationParser.Read(form)));
        });

    [Fact]
    public Task A_size_survives_a_round_trip_or_is_refused() =>
        Fuzz.CheckAsync("Size", 1000, Mutations.OfText("3GiB", "1.5 GB", "512m", "2e3 Ki"), text =>
        {
            static long Read(string size) => new NeedsDraft(1, size, 0).WithMemory(new()).MemoryBytes;
            long bytes = 0;
            bool isValid = Fuzz.Accepts<FormatException>(() => bytes = Read(text));
            Assert.Equal(bytes, Read($"{bytes} B"));
            return isValid;
        });

    [Fact]
    public Task A_reference_survives_a_round_trip_or_is_refused() => Fuzz.CheckAsync(
        "DataRef",
        2000,
        Mutations.OfText(
            "./a b.txt", "@agentdir/a", "activity://a%2Fb/o", "hpc:///data/x", "tag:gpu://x", "file:///a",
            "local:///a/../b", "s3://bucket/key", "sftp://ann@example.org:22/a",
            $"https://example.org/a?b=c#sha256={Digest.Of([])}"),
        text =>
        {
            DataRef? reference = null;

            // The validation of a campaign refuses an activity without a name.
            if (!Fuzz.Accepts<FormatException>(() => reference = DataRef.Parse(text))
                || reference is DataRef.Output { Activity: "" })
            {
                return false;
            }

            Assert.Equal(reference, DataRef.Parse(ActivityWriter.TextOf(reference)));
            Assert.NotNull(reference!.Redacted);
            return true;
        });

    [Theory]
    [InlineData("./@x")]
    [InlineData("./@workingdir/x")]
    [InlineData("./ ")]
    public void A_file_whose_name_looks_like_another_reference_survives_the_encoding_of_its_campaign(string text)
    {
        ActivitySpec activity = new() { Name = "a", Plugin = "noop", Outputs = [DataRef.Parse(text)] };
        CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse("c"), "c", [activity], []);

        Assert.Equal(activity.Outputs, CampaignCodec.Decode(CampaignCodec.Encode(graph)).Activities[0].Outputs);
    }

    [Fact]
    public Task Weights_survive_a_round_trip_or_are_refused() =>
        Fuzz.CheckAsync("WeightList", 1000, Mutations.OfText("makespan=3,waiting=0.5", "utilization = 1000"), text =>
        {
            int[] weights = [1, 0, 0, 0, 0];
            bool isValid = Fuzz.Accepts<FormatException>(() => weights = WeightList.Parse(text));
            Assert.Equal(weights, WeightList.Parse(WeightList.Format(weights)));
            return isValid;
        });

    [Fact]
    public Task A_schedule_has_later_occurrences_or_is_refused() => Fuzz.CheckAsync(
        "CronSchedule",
        1000,
        Mutations.OfText("30 2 * * *", "*/5 0 1-3,7 L JAN MON#2", "@daily"),
        text => Fuzz.Accepts<FormatException>(() => Assert.False(new CronSchedule(text, "").NextAfter(1) <= 1)));

    [Fact]
    public Task Redaction_takes_any_text_and_removes_a_secret_before_it() => Fuzz.CheckValidAsync(
        "Redactors",
        100,
        Mutations.OfText("curl -u ann:pw --token-file a 'https://ann:pw@example.org/?a=b' -H 'Cookie: c' /home/ann/x"),
        rest =>
        {
            string text = $"DB_PASS=hunter {rest}";
            Assert.StartsWith("DB_PASS=*** ", ExportRedactor.Text(text), StringComparison.Ordinal);

            // A prompt has lines of at most this length.
            Assert.DoesNotContain("hunter", new Redactor([], [], []).Redact(Printable.Of(text, 400)));
        });
}
