using Xunit;

namespace Swarm.EndToEndTests.Installation;

/// <summary>
/// <c>scripts/apt-install.sh</c> starts and enables no service, and leaves those of the host alone. The real apt and
/// dpkg install small packages on the private host of <c>tests/apt-host.sh</c>.
/// </summary>
public sealed class PackageServiceTests : IAsyncLifetime
{
    // Plain apt-get installs the host's own service, which shows that such a package does start and enable it.
    private const string HostWithService = """
        package old 1
        apt-get install -y old
        grep '^start old' requests
        : >requests

        """;

    private static readonly string[] s_linksOfHost =
        ["S01old", "system/old.service", "system/old.socket", "system/old.timer", "user/old.socket"];

    private TestHome Home { get; } = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await Home.DisposeAsync();

    [RequiresTool("apt-get", "unshare")]
    public Task A_new_service_stays_off_and_an_upgraded_one_is_left_alone() => AssertUpgradeAsync("systemd");

    [RequiresTool("apt-get", "unshare")]
    [Trait("Tier", "Full")]
    public Task The_same_holds_with_SysV_init() => AssertUpgradeAsync("sysv");

    [RequiresTool("apt-get", "unshare")]
    [Trait("Tier", "Full")]
    public Task A_service_stays_off_when_an_interrupted_installation_is_finished_by_hand() => AssertUnchangedAsync(
        "systemd",
        """
        POSTINST='[ -e $work/killed ] || { touch $work/killed; kill -KILL 0; }' package new 1
        # The pipe ends when the killed dpkg has exited too, and so has released its lock.
        if setsid --wait "$install" new | cat; then exit 1; fi
        test -e killed
        test ! -e /usr/sbin/policy-rc.d
        dpkg --configure -a
        package new 2
        apt-get install -y new
        sed -i '/^stop new/d' requests
        """);

    [RequiresTool("apt-get", "unshare")]
    [Trait("Tier", "Full")]
    public Task A_policy_of_the_host_that_allows_every_start_is_kept_and_starts_nothing() => AssertUnchangedAsync(
        "sysv",
        """
        ln -s /bin/true /usr/sbin/policy-rc.d
        POSTINST='test /usr/sbin/policy-rc.d -ef /bin/true' package new 1
        "$install" new
        test /usr/sbin/policy-rc.d -ef /bin/true
        """);

    [RequiresTool("apt-get", "unshare")]
    [Trait("Tier", "Full")]
    public Task A_service_that_was_once_removed_stays_off_and_a_conflict_removes_none() => AssertUnchangedAsync(
        "systemd",
        """
        package new 1
        package rival 1 'Conflicts: old'
        apt-get install -y new
        apt-get remove -y new
        : >requests
        "$install" new
        if "$install" rival; then exit 1; fi
        """);

    [RequiresTool("apt-get", "unshare")]
    [Trait("Tier", "Full")]
    public async Task A_host_with_Lmod_is_not_asked_for_the_module_system_that_conflicts_with_it()
    {
        const string Commands = """
            test "$("$install" --list environment-modules)" = environment-modules
            package lmod 1 'Conflicts: environment-modules'
            package environment-modules 1
            apt-get install -y lmod
            "$install" environment-modules
            dpkg -s lmod | grep 'ok installed'
            """;
        await using ChildProgram host = ChildProgram.Start(
            [Path.Combine(SwarmBinary.Repository, "tests/apt-host.sh"), "systemd", Commands],
            [new("install", $"{SwarmBinary.Repository}/scripts/install.sh"), new("TMPDIR", Home.Folder)],
            Home.Folder);

        (await host.WaitAsync(TestHome.CommandTimeout)).AssertSuccess();
    }

    [Fact]
    public void No_other_script_installs_packages()
    {
        string[] folders = [".", "scripts", "tests"];
        IEnumerable<string> installers = folders
            .SelectMany(folder => Directory.GetFiles(Path.Combine(SwarmBinary.Repository, folder), "*.sh"))
            .Where(script => File.ReadLines(script).Any(line =>
                line.Contains(" install ", StringComparison.Ordinal)
                && line.Contains("apt", StringComparison.Ordinal)
                && !line.Contains(" install -s ", StringComparison.Ordinal)));

        Assert.Equal("apt-install.sh", Path.GetFileName(Assert.Single(installers)));
    }

    private Task AssertUpgradeAsync(string init) => AssertUnchangedAsync(init, """
        POSTINST='systemctl try-restart old; systemctl disable old.timer; update-rc.d old disable' package old 2
        POSTINST='systemctl enable --now new; service new start' \
          PREPARE='mkdir lib/systemd/system/a.target.wants; ln -s ../new.timer lib/systemd/system/a.target.wants' \
          package new 1 'Depends: old (>= 2)'
        "$install" new
        test "$(dpkg-query -Wf '${Version}' old)" = 2
        test /etc/systemd/system/a.target.wants/new.timer -ef /dev/null
        """);

    private async Task AssertUnchangedAsync(string init, string commands)
    {
        await using ChildProgram host = ChildProgram.Start(
            [
                Path.Combine(SwarmBinary.Repository, "tests/apt-host.sh"), init,
                $"{HostWithService}{commands}\ndpkg -s new | grep 'ok installed'\nenabled >links",
            ],
            [new("install", $"{SwarmBinary.Repository}/scripts/apt-install.sh"), new("TMPDIR", Home.Folder)],
            Home.Folder);
        (await host.WaitAsync(TestHome.CommandTimeout)).AssertSuccess();

        Assert.Empty(File.ReadAllLines(Home.File("requests")));
        Assert.Equal(s_linksOfHost, File.ReadAllLines(Home.File("links")).Order(StringComparer.Ordinal));
    }
}
