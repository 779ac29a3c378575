namespace Swarm.Cli.Help;

/// <summary>The help of <c>swarm</c> itself, which must fit on one screen and name every top-level command.</summary>
internal static class HelpOverview
{
    /// <summary>At most 80 columns by 23 rows, so that the prompt has the last row of a standard terminal.</summary>
    internal const string Text = """
        Swarm runs scientific workflows on one machine or on many. To begin:
          swarm campaign new first
          swarm campaign run first/campaign.cs --local --results out

        Usage: swarm [command] [options]     ('swarm COMMAND --help' tells you more)

        Run workflows:                             Set up and operate hosts:
          campaign    run and follow workflows       init    start a new swarm
          activity    inspect a workflow's tasks     invite  invite a host or a user
          data        download and upload files      join    accept an invitation
          trigger     run on new files or a timer    status  check the swarm's health
          dashboard   watch in a web browser         agent   start and stop agents
          pegasus     run Pegasus scripts            worker  use a cluster's nodes
          mcp         serve a coding assistant       site    link to another swarm
          completion  set up tab completion          pool    replicate and back up
        Experiment:                                  ca      manage certificates
          lab         inject failures and compare    policy  choose how to schedule
          overlay     inspect the peer network       plugin  list and check plugins

        Options:
          -a, --agent AGENT    The agent to use: a name, a socket path or host:port
          -o, --output FORMAT  table, json or quiet (ids only)
          --version            Show the version
        """;
}
