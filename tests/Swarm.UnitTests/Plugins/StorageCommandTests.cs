using Swarm.Model;
using Swarm.Plugins;
using Swarm.Plugins.Movers;
using Xunit;

namespace Swarm.UnitTests.Plugins;

/// <summary>The settings of storage commands, and the presets for which there is no server to test with.</summary>
public sealed class StorageCommandTests
{
    private static readonly DateTimeOffset s_now = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("tape", null, "get|{url}|{file}", null)]
    [InlineData("davs", "gfal-copy", "", null)]
    [InlineData("https", null, "get|{url}|{file}", "none that is built in")]
    [InlineData("tape", "gfal", "", "unknown preset")]
    [InlineData("tape", "rclone", "get|{file}", "remove one of them")]
    [InlineData("tape", null, "get|{url}", "a 'get' with {file}")]
    [InlineData("tape", null, "sh|-c|get {url} {file}", "could become code")]
    public void A_command_is_checked(string scheme, string? preset, string get, string? problem)
    {
        CommandOptions command = new()
        {
            Schemes = [scheme],
            Preset = preset,
            Get = get.Split('|', StringSplitOptions.RemoveEmptyEntries),
        };

        string[] problems = [.. new MoverOptions { Commands = [command] }.GetProblems()];

        Assert.Equal(problem is null ? 0 : 1, problems.Length);
        Assert.All(problems, one => Assert.Contains(problem!, one, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("davs://host", true)]
    [InlineData("irods:///", true)]
    [InlineData("osdf:///lab", true)]
    [InlineData("davs://", false)]
    [InlineData("davs", false)]
    [InlineData("https://host", false)]
    public void A_login_is_never_for_a_server_that_the_user_chooses(string prefix, bool isValid) => Assert.Equal(
        isValid,
        !new MoverOptions { CommandCredentials = [new() { Prefix = prefix, Owners = ["*"] }] }.GetProblems().Any());

    [Theory]
    [InlineData("h',pass='x/a")]
    [InlineData("/a")]
    [InlineData("h/%2e%2e/a")]
    public void A_URL_cannot_name_another_place_or_an_option(string rest) => Assert.Equal(
        ErrorCode.BadReference,
        Assert.Throws<SwarmException>(() => StorageUrl.Of(new("dav", rest), needsHost: true)).Code);

    [Theory]
    [InlineData("rclone", "gs", "bucket/a b", "rclone|copyto|:gcs,bucket_policy_only=true:bucket/a b|/f")]
    [InlineData("rclone", "davs", "h/-{file}", "rclone|copyto|:webdav,url='https://h':-{file}|/f")]
    [InlineData("pelican", "osdf", "/a b", "pelican|object|get|osdf:///a%20b|/f")]
    [InlineData("xrdcp", "root", "h/a b", "xrdcp|--nopbar|--force|root://h//a b|/f")]
    [InlineData("gfal-copy", "root", "h/a b", "gfal-copy|-t|2592000|-T|2592000|--force|root://h//a%20b|file:///f")]
    [InlineData("iget", "irods", "/-zone/a", "iget|-f|/-zone/a|/f")]
    public void A_URL_is_one_argument(string preset, string scheme, string rest, string command)
    {
        StorageTool tool = StoragePresets.Find(preset)!;

        Assert.Equal(command.Split('|'), tool.Fill(tool.Get, StorageUrl.Of(new(scheme, rest), tool.NeedsHost), "/f"));
    }

    [Theory]
    [InlineData(
        "iget",
        "/z/d:\n  ann   0 a;b   7 2020-01-02.03:04 X a b\n  ann   1 c   9 2020-01-02.03:05 & a b\n  C- /z/d/sub  \n",
        "a b=9,sub/")]
    [InlineData("iget", "  ann   0 disk   7 2020-01-02.03:04 & d\n", "=7")]
    [InlineData(
        "pelican",
        """[{"Name":"/z/d/a","Size":3,"ModTime":"2020-01-02T03:04:05Z","IsCollection":false}]""",
        "a=3")]
    [InlineData("xrdcp", "-r-- 2020-01-02 03:04:05123456789012 /z/d/a\ndr-x 2020-01-02 03:04:05  0 /z/d/b\n",
        "a=123456789012,b/")]
    public void A_listing_gives_files_and_folders(string preset, string text, string entries) => Assert.Equal(
        entries.Split(','),
        StoragePresets.Find(preset)!.Parse(text, new StorageUrl("x", "", "/z/d"), s_now)
            .Select(one => one.IsFolder ? $"{one.Name}/" : $"{one.Name}={one.SizeBytes}"));

    [Theory]
    [InlineData("403 Forbidden", true)]
    [InlineData("405 Method Not Allowed", true)]
    [InlineData("503 Service Unavailable", false)]
    public void An_upload_that_WebDAV_forbids_is_not_repeated(string status, bool isRefused) => Assert.Equal(
        isRefused ? StorageFault.Refused : StorageFault.Busy,
        StoragePresets.Find("rclone")!.Classify(
            new ProcessResult(ProcessEnd.Exited, 1, "", $"ERROR : one.txt: Failed to copy: {status}")));

    [Fact]
    public void No_preset_skips_a_line_that_it_cannot_read() => Assert.All(
        StorageSchemes.Presets.Keys,
        preset => Assert.Throws<FormatException>(
            () => StoragePresets.Find(preset)!.Parse("odd\n", new StorageUrl("x", "", "/"), s_now).ToArray()));
}
