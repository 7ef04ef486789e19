#Signature file v4.1
#Version 

CLSS public java.io.IOException
cons public init()
cons public init(java.lang.String)
cons public init(java.lang.String,java.lang.Throwable)
cons public init(java.lang.Throwable)
supr java.lang.Exception
hfds serialVersionUID

CLSS public abstract interface java.io.Serializable

CLSS public abstract interface java.lang.AutoCloseable
meth public abstract void close() throws java.lang.Exception

CLSS public abstract interface java.lang.Comparable<%0 extends java.lang.Object>
meth public abstract int compareTo({java.lang.Comparable%0})

CLSS public abstract java.lang.Enum<%0 extends java.lang.Enum<{java.lang.Enum%0}>>
cons protected init(java.lang.String,int)
innr public final static EnumDesc
intf java.io.Serializable
intf java.lang.Comparable<{java.lang.Enum%0}>
intf java.lang.constant.Constable
meth protected final java.lang.Object clone() throws java.lang.CloneNotSupportedException
meth protected final void finalize()
meth public final boolean equals(java.lang.Object)
meth public final int compareTo({java.lang.Enum%0})
meth public final int hashCode()
meth public final int ordinal()
meth public final java.lang.Class<{java.lang.Enum%0}> getDeclaringClass()
meth public final java.lang.String name()
meth public final java.util.Optional<java.lang.Enum$EnumDesc<{java.lang.Enum%0}>> describeConstable()
meth public java.lang.String toString()
meth public static <%0 extends java.lang.Enum<{%%0}>> {%%0} valueOf(java.lang.Class<{%%0}>,java.lang.String)
supr java.lang.Object
hfds name,ordinal

CLSS public java.lang.Exception
cons protected init(java.lang.String,java.lang.Throwable,boolean,boolean)
cons public init()
cons public init(java.lang.String)
cons public init(java.lang.String,java.lang.Throwable)
cons public init(java.lang.Throwable)
supr java.lang.Throwable
hfds serialVersionUID

CLSS public abstract interface !annotation java.lang.FunctionalInterface
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[TYPE])
intf java.lang.annotation.Annotation

CLSS public java.lang.IllegalStateException
cons public init()
cons public init(java.lang.String)
cons public init(java.lang.String,java.lang.Throwable)
cons public init(java.lang.Throwable)
supr java.lang.RuntimeException
hfds serialVersionUID

CLSS public java.lang.Object
cons public init()
meth protected java.lang.Object clone() throws java.lang.CloneNotSupportedException
meth protected void finalize() throws java.lang.Throwable
 anno 0 java.lang.Deprecated(boolean forRemoval=false, java.lang.String since="9")
meth public boolean equals(java.lang.Object)
meth public final java.lang.Class<?> getClass()
meth public final void notify()
meth public final void notifyAll()
meth public final void wait() throws java.lang.InterruptedException
meth public final void wait(long) throws java.lang.InterruptedException
meth public final void wait(long,int) throws java.lang.InterruptedException
meth public int hashCode()
meth public java.lang.String toString()

CLSS public abstract java.lang.Record
cons protected init()
meth public abstract boolean equals(java.lang.Object)
meth public abstract int hashCode()
meth public abstract java.lang.String toString()
supr java.lang.Object

CLSS public java.lang.RuntimeException
cons protected init(java.lang.String,java.lang.Throwable,boolean,boolean)
cons public init()
cons public init(java.lang.String)
cons public init(java.lang.String,java.lang.Throwable)
cons public init(java.lang.Throwable)
supr java.lang.Exception
hfds serialVersionUID

CLSS public java.lang.Throwable
cons protected init(java.lang.String,java.lang.Throwable,boolean,boolean)
cons public init()
cons public init(java.lang.String)
cons public init(java.lang.String,java.lang.Throwable)
cons public init(java.lang.Throwable)
intf java.io.Serializable
meth public final java.lang.Throwable[] getSuppressed()
meth public final void addSuppressed(java.lang.Throwable)
meth public java.lang.StackTraceElement[] getStackTrace()
meth public java.lang.String getLocalizedMessage()
meth public java.lang.String getMessage()
meth public java.lang.String toString()
meth public java.lang.Throwable fillInStackTrace()
meth public java.lang.Throwable getCause()
meth public java.lang.Throwable initCause(java.lang.Throwable)
meth public void printStackTrace()
meth public void printStackTrace(java.io.PrintStream)
meth public void printStackTrace(java.io.PrintWriter)
meth public void setStackTrace(java.lang.StackTraceElement[])
supr java.lang.Object
hfds CAUSE_CAPTION,EMPTY_THROWABLE_ARRAY,NULL_CAUSE_MESSAGE,SELF_SUPPRESSION_MESSAGE,SUPPRESSED_CAPTION,SUPPRESSED_SENTINEL,UNASSIGNED_STACK,backtrace,cause,depth,detailMessage,serialVersionUID,stackTrace,suppressedExceptions
hcls PrintStreamOrWriter,SentinelHolder,WrappedPrintStream,WrappedPrintWriter

CLSS public abstract interface java.lang.annotation.Annotation
meth public abstract boolean equals(java.lang.Object)
meth public abstract int hashCode()
meth public abstract java.lang.Class<? extends java.lang.annotation.Annotation> annotationType()
meth public abstract java.lang.String toString()

CLSS public abstract interface !annotation java.lang.annotation.Documented
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[ANNOTATION_TYPE])
intf java.lang.annotation.Annotation

CLSS public abstract interface !annotation java.lang.annotation.Retention
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[ANNOTATION_TYPE])
intf java.lang.annotation.Annotation
meth public abstract java.lang.annotation.RetentionPolicy value()

CLSS public abstract interface !annotation java.lang.annotation.Target
 anno 0 java.lang.annotation.Documented()
 anno 0 java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy value=RUNTIME)
 anno 0 java.lang.annotation.Target(java.lang.annotation.ElementType[] value=[ANNOTATION_TYPE])
intf java.lang.annotation.Annotation
meth public abstract java.lang.annotation.ElementType[] value()

CLSS public abstract interface java.lang.constant.Constable
meth public abstract java.util.Optional<? extends java.lang.constant.ConstantDesc> describeConstable()

CLSS public final org.jpmxcfs.log.Ballot
cons public init(long,int)
fld public final static org.jpmxcfs.log.Ballot NONE
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int votedFor()
meth public long term()
supr java.lang.Record
hfds term,votedFor

CLSS public final org.jpmxcfs.log.DatedCopy
fld public final static java.nio.file.Path TREE
meth public static boolean isOne(java.nio.file.Path)
meth public static java.lang.String stamp(java.time.Instant)
meth public static java.nio.file.Path free(java.nio.file.Path)
meth public static java.nio.file.Path nameOf(java.nio.file.Path,java.time.Instant)
meth public static java.util.Optional<java.nio.file.Path> put(java.nio.file.Path,java.time.Instant) throws java.io.IOException
meth public static void delete(java.nio.file.Path,java.nio.file.Path,java.time.Instant,java.time.Instant) throws java.io.IOException
supr java.lang.Object
hfds STAMP

CLSS public final !enum org.jpmxcfs.log.Doubt
fld public final static org.jpmxcfs.log.Doubt ANYTHING
fld public final static org.jpmxcfs.log.Doubt NONE
fld public final static org.jpmxcfs.log.Doubt UNSYNCED
meth public org.jpmxcfs.log.Doubt or(org.jpmxcfs.log.Doubt)
meth public static org.jpmxcfs.log.Doubt valueOf(java.lang.String)
meth public static org.jpmxcfs.log.Doubt[] values()
supr java.lang.Enum<org.jpmxcfs.log.Doubt>

CLSS public final org.jpmxcfs.log.DurableFiles
meth public !varargs static void create(java.nio.file.Path,byte[],java.nio.file.attribute.FileAttribute<?>[]) throws java.io.IOException
meth public !varargs static void replace(java.nio.file.Path,byte[],java.nio.file.attribute.FileAttribute<?>[]) throws java.io.IOException
meth public static void delete(java.nio.file.Path) throws java.io.IOException
meth public static void move(java.nio.file.Path,java.nio.file.Path) throws java.io.IOException
meth public static void sync(java.nio.file.Path) throws java.io.IOException
meth public static void syncAll(java.nio.file.Path) throws java.io.IOException
supr java.lang.Object

CLSS public abstract interface org.jpmxcfs.log.EntrySource
meth public abstract long firstIndex() throws org.jpmxcfs.log.JournalException
meth public abstract long lastIndex() throws org.jpmxcfs.log.JournalException
meth public abstract org.jpmxcfs.log.JournalReader reader(long,org.jpmxcfs.log.RecordPosition) throws org.jpmxcfs.log.JournalException
meth public boolean holds(long,org.jpmxcfs.log.RecordPosition)
meth public org.jpmxcfs.log.JournalReader reader(long) throws org.jpmxcfs.log.JournalException
meth public org.jpmxcfs.log.model.Entry entry(long,org.jpmxcfs.log.RecordPosition) throws org.jpmxcfs.log.JournalException

CLSS public final org.jpmxcfs.log.FileIdentity
cons public init(java.nio.file.Path,java.lang.Object)
meth public boolean isInPlace()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.Object key()
meth public java.nio.file.Path name()
meth public static org.jpmxcfs.log.FileIdentity of(java.nio.file.Path)
supr java.lang.Record
hfds key,name

CLSS public abstract interface org.jpmxcfs.log.Journal
intf java.lang.AutoCloseable
intf org.jpmxcfs.log.EntrySource
meth public abstract long committedIndex()
meth public abstract long firstIndex()
meth public abstract long lastIndex()
meth public abstract long syncedIndex()
meth public abstract org.jpmxcfs.log.Ballot ballot()
meth public abstract org.jpmxcfs.log.Doubt doubt()
meth public abstract void append(org.jpmxcfs.log.model.Entry) throws org.jpmxcfs.log.JournalException
meth public abstract void clearDoubt() throws org.jpmxcfs.log.JournalException
meth public abstract void close() throws org.jpmxcfs.log.JournalException
meth public abstract void dropBefore(long) throws org.jpmxcfs.log.JournalException
meth public abstract void restartAt(long) throws org.jpmxcfs.log.JournalException
meth public abstract void saveBallot(org.jpmxcfs.log.Ballot) throws org.jpmxcfs.log.JournalException
meth public abstract void saveCommitted(long) throws org.jpmxcfs.log.JournalException
meth public abstract void sync(long) throws org.jpmxcfs.log.JournalException
meth public abstract void truncateFrom(long) throws org.jpmxcfs.log.JournalException

CLSS public final org.jpmxcfs.log.JournalException
cons public init(org.jpmxcfs.log.JournalException$Reason,java.lang.String)
cons public init(org.jpmxcfs.log.JournalException$Reason,java.lang.String,java.lang.Throwable)
innr public final static !enum Reason
meth public org.jpmxcfs.log.JournalException$Reason reason()
supr java.io.IOException
hfds reason,serialVersionUID

CLSS public final static !enum org.jpmxcfs.log.JournalException$Reason
 outer org.jpmxcfs.log.JournalException
fld public final static org.jpmxcfs.log.JournalException$Reason DAMAGED
fld public final static org.jpmxcfs.log.JournalException$Reason FAILED
fld public final static org.jpmxcfs.log.JournalException$Reason FOREIGN
fld public final static org.jpmxcfs.log.JournalException$Reason FULL
meth public static org.jpmxcfs.log.JournalException$Reason valueOf(java.lang.String)
meth public static org.jpmxcfs.log.JournalException$Reason[] values()
supr java.lang.Enum<org.jpmxcfs.log.JournalException$Reason>

CLSS public abstract interface org.jpmxcfs.log.JournalReader
intf java.lang.AutoCloseable
meth public abstract org.jpmxcfs.log.model.Entry next() throws org.jpmxcfs.log.JournalException
meth public abstract void close()
meth public org.jpmxcfs.log.RecordPosition position()

CLSS public final org.jpmxcfs.log.RecordPosition
cons public init(long,long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long offset()
meth public long segment()
supr java.lang.Record
hfds offset,segment

CLSS public abstract interface org.jpmxcfs.log.SyncRule
 anno 0 java.lang.FunctionalInterface()
fld public final static org.jpmxcfs.log.SyncRule NONE
innr public final static !enum SyncDelay
meth public abstract org.jpmxcfs.log.SyncRule$SyncDelay delay(long,long)

CLSS public final static !enum org.jpmxcfs.log.SyncRule$SyncDelay
 outer org.jpmxcfs.log.SyncRule
fld public final static org.jpmxcfs.log.SyncRule$SyncDelay KERNEL
fld public final static org.jpmxcfs.log.SyncRule$SyncDelay NONE
fld public final static org.jpmxcfs.log.SyncRule$SyncDelay WINDOW
meth public static org.jpmxcfs.log.SyncRule$SyncDelay valueOf(java.lang.String)
meth public static org.jpmxcfs.log.SyncRule$SyncDelay[] values()
supr java.lang.Enum<org.jpmxcfs.log.SyncRule$SyncDelay>

CLSS public final org.jpmxcfs.log.audit.AuditChain
meth public org.jpmxcfs.log.audit.ChainHead head()
meth public static java.nio.file.Path directoryIn(java.nio.file.Path)
meth public static org.jpmxcfs.log.audit.AuditChain open(java.nio.file.Path,org.jpmxcfs.log.chronicle.ChronicleJournal) throws java.io.IOException
meth public void advance(org.jpmxcfs.log.chronicle.ChronicleJournal,long,java.util.function.LongPredicate) throws java.io.IOException
meth public void dropBefore(long) throws java.io.IOException
meth public void remove(org.jpmxcfs.log.EntrySource,java.util.SortedSet<java.lang.Long>,java.util.function.UnaryOperator<org.jpmxcfs.log.model.Entry>,java.util.SortedSet<java.lang.Long>) throws java.io.IOException
meth public void removeContents(org.jpmxcfs.log.EntrySource,java.util.SortedSet<java.lang.Long>) throws java.io.IOException
supr java.lang.Object
hfds BATCH_BLOCKS,BLOCK_ENTRIES,blockCount,file,hashes,journal,last,random,replacedSegment,segment,startHash,startIndex

CLSS public final org.jpmxcfs.log.audit.ChainBeginning
cons public init(long,long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long lastIndex()
meth public long timeMillis()
supr java.lang.Record
hfds lastIndex,timeMillis

CLSS public final org.jpmxcfs.log.audit.ChainCheck
cons public init(java.nio.file.Path) throws java.io.IOException
innr public final static Result
intf java.lang.AutoCloseable
meth public org.jpmxcfs.log.audit.ChainCheck$Result run(java.util.UUID,org.jpmxcfs.log.EntrySource,long,java.util.Collection<org.jpmxcfs.log.audit.ChainHead>,java.util.function.LongConsumer) throws java.io.IOException
meth public void close()
supr java.lang.Object
hfds chain,entries,fault,file,hashes,journal,known,knownIndex,lastIndex,nextIndex,reader,removedCount,removedTextIndexes,replacedIndex
hcls Misfit

CLSS public final static org.jpmxcfs.log.audit.ChainCheck$Result
 outer org.jpmxcfs.log.audit.ChainCheck
cons public init(long,long,java.util.Optional<org.jpmxcfs.log.audit.ChainBeginning>,java.util.Optional<org.jpmxcfs.log.audit.ChainHead>,long,long,long,java.util.Optional<java.lang.Long>,java.util.Optional<java.lang.String>)
cons public init(long,long,java.util.Optional<org.jpmxcfs.log.audit.ChainBeginning>,java.util.Optional<org.jpmxcfs.log.audit.ChainHead>,long,long,long,java.util.Optional<java.lang.Long>,java.util.Optional<java.lang.String>,java.util.List<java.lang.Long>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<java.lang.Long> removedTextIndexes()
meth public java.util.Optional<java.lang.Long> replacedIndex()
meth public java.util.Optional<java.lang.String> fault()
meth public java.util.Optional<org.jpmxcfs.log.audit.ChainBeginning> beginning()
meth public java.util.Optional<org.jpmxcfs.log.audit.ChainHead> head()
meth public long firstIndex()
meth public long knownIndex()
meth public long lastIndex()
meth public long newerCount()
meth public long removedCount()
supr java.lang.Record
hfds beginning,fault,firstIndex,head,knownIndex,lastIndex,newerCount,removedCount,removedTextIndexes,replacedIndex

CLSS public final org.jpmxcfs.log.audit.ChainHead
cons public init(java.util.UUID,long,java.lang.String)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String hash()
meth public java.util.UUID journal()
meth public long index()
supr java.lang.Record
hfds hash,index,journal

CLSS abstract interface org.jpmxcfs.log.audit.package-info

CLSS public final org.jpmxcfs.log.chronicle.ChronicleJournal
intf org.jpmxcfs.log.Journal
meth public boolean compressNext(java.util.function.LongPredicate) throws org.jpmxcfs.log.JournalException
meth public boolean isInPlace()
meth public boolean isSegmentEnding()
meth public boolean isWhole()
meth public boolean rewrite(long,java.util.function.UnaryOperator<org.jpmxcfs.log.model.Entry>,java.util.function.LongPredicate) throws org.jpmxcfs.log.JournalException
meth public java.util.List<java.nio.file.Path> restoreFiles() throws org.jpmxcfs.log.JournalException
meth public java.util.UUID id()
meth public long committedIndex()
meth public long firstIndex()
meth public long firstIndexAfterDrop(long) throws org.jpmxcfs.log.JournalException
meth public long firstIndexSince(long)
meth public long lastIndex()
meth public long restartSegment()
meth public long runningSyncMillis()
meth public long syncedIndex()
meth public org.jpmxcfs.log.Ballot ballot()
meth public org.jpmxcfs.log.Doubt doubt()
meth public org.jpmxcfs.log.EntrySource snapshot(long)
meth public org.jpmxcfs.log.JournalReader reader(long,org.jpmxcfs.log.RecordPosition) throws org.jpmxcfs.log.JournalException
meth public org.jpmxcfs.log.chronicle.JournalStat stat()
meth public org.jpmxcfs.log.chronicle.SyncStatus syncStatus()
meth public static java.util.List<java.nio.file.Path> repair(org.jpmxcfs.log.chronicle.JournalConfig,java.time.InstantSource) throws org.jpmxcfs.log.JournalException
meth public static org.jpmxcfs.log.chronicle.ChronicleJournal open(org.jpmxcfs.log.chronicle.JournalConfig,java.time.InstantSource) throws org.jpmxcfs.log.JournalException
meth public static org.jpmxcfs.log.chronicle.JournalSummary summarize(org.jpmxcfs.log.chronicle.JournalConfig) throws org.jpmxcfs.log.JournalException
meth public static void releaseReserve(java.nio.file.Path)
meth public void append(org.jpmxcfs.log.model.Entry) throws org.jpmxcfs.log.JournalException
meth public void clearDoubt() throws org.jpmxcfs.log.JournalException
meth public void close() throws org.jpmxcfs.log.JournalException
meth public void discardBefore(long) throws org.jpmxcfs.log.JournalException
meth public void dropBefore(long) throws org.jpmxcfs.log.JournalException
meth public void endSegment()
meth public void explainSuspension(java.lang.String)
meth public void onSegment(java.lang.Runnable)
meth public void restartAt(long) throws org.jpmxcfs.log.JournalException
meth public void resume()
meth public void saveBallot(org.jpmxcfs.log.Ballot) throws org.jpmxcfs.log.JournalException
meth public void saveCommitted(long) throws org.jpmxcfs.log.JournalException
meth public void setPlaceCheck(java.lang.Runnable)
meth public void setSpaceCheck(java.lang.Runnable)
meth public void setSyncRule(org.jpmxcfs.log.SyncRule)
meth public void suspend()
meth public void sync(long) throws org.jpmxcfs.log.JournalException
meth public void truncateFrom(long) throws org.jpmxcfs.log.JournalException
supr java.lang.Object
hfds CLOCK_ERROR_MILLIS_MAX,FULL_DISK_RETRIES,RESUMED_WITHIN,ballot,boot,checkedBytes,clock,codec,committedIndex,config,foundBytes,frame,id,isClosed,isSegmentEnded,isSuspended,lastIndex,obstacle,placeCheck,segmentListener,segments,spaceCheck,sync,writer

CLSS public final org.jpmxcfs.log.chronicle.Damage
cons public init(org.jpmxcfs.log.chronicle.Damage$Kind,java.nio.file.Path,long,long,boolean)
innr public final static !enum Kind
meth public boolean afterPowerCut()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String sentence()
meth public java.nio.file.Path file()
meth public long lastGoodIndex()
meth public long lostIndex()
meth public org.jpmxcfs.log.chronicle.Damage$Kind kind()
supr java.lang.Record
hfds afterPowerCut,file,kind,lastGoodIndex,lostIndex

CLSS public final static !enum org.jpmxcfs.log.chronicle.Damage$Kind
 outer org.jpmxcfs.log.chronicle.Damage
fld public final static org.jpmxcfs.log.chronicle.Damage$Kind CHECKSUM
fld public final static org.jpmxcfs.log.chronicle.Damage$Kind HOLE
fld public final static org.jpmxcfs.log.chronicle.Damage$Kind MISSING
fld public final static org.jpmxcfs.log.chronicle.Damage$Kind ORDER
meth public static org.jpmxcfs.log.chronicle.Damage$Kind valueOf(java.lang.String)
meth public static org.jpmxcfs.log.chronicle.Damage$Kind[] values()
supr java.lang.Enum<org.jpmxcfs.log.chronicle.Damage$Kind>
hfds text

CLSS public final org.jpmxcfs.log.chronicle.JournalConfig
cons public init(java.nio.file.Path,java.lang.String,long,int,int,long,long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int batchMillis()
meth public int delayMillis()
meth public java.lang.String bootId()
meth public java.nio.file.Path directory()
meth public long coveredIndex()
meth public long segmentBytes()
meth public long segmentMillis()
meth public org.jpmxcfs.log.chronicle.JournalConfig withBatchMillis(int)
meth public org.jpmxcfs.log.chronicle.JournalConfig withCoveredIndex(long)
meth public org.jpmxcfs.log.chronicle.JournalConfig withDelayMillis(int)
meth public org.jpmxcfs.log.chronicle.JournalConfig withSegments(long,long)
meth public static org.jpmxcfs.log.chronicle.JournalConfig of(java.nio.file.Path,java.lang.String)
supr java.lang.Record
hfds BATCH_MILLIS,DELAY_MILLIS,HOUR_MILLIS,SEGMENT_BYTES,batchMillis,bootId,coveredIndex,delayMillis,directory,segmentBytes,segmentMillis

CLSS public final org.jpmxcfs.log.chronicle.JournalStat
cons public init(java.nio.file.Path,java.util.List<org.jpmxcfs.log.chronicle.JournalStat$SegmentStat>,long,long)
innr public final static SegmentStat
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.nio.file.Path directory()
meth public java.util.List<org.jpmxcfs.log.chronicle.JournalStat$SegmentStat> segments()
meth public long diskBytes()
meth public long firstIndex()
meth public long lastIndex()
supr java.lang.Record
hfds directory,firstIndex,lastIndex,segments

CLSS public final static org.jpmxcfs.log.chronicle.JournalStat$SegmentStat
 outer org.jpmxcfs.log.chronicle.JournalStat
cons public init(java.nio.file.Path,long,long,long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.nio.file.Path file()
meth public long diskBytes()
meth public long firstIndex()
meth public long startedMillis()
supr java.lang.Record
hfds diskBytes,file,firstIndex,startedMillis

CLSS public final org.jpmxcfs.log.chronicle.JournalSummary
cons public init(java.util.Optional<java.util.UUID>,long,long,java.util.Optional<org.jpmxcfs.log.chronicle.Damage>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.Optional<java.util.UUID> journal()
meth public java.util.Optional<org.jpmxcfs.log.chronicle.Damage> damage()
meth public long firstIndex()
meth public long lastIndex()
supr java.lang.Record
hfds damage,firstIndex,journal,lastIndex

CLSS public final org.jpmxcfs.log.chronicle.ReadOnlyJournal
intf java.lang.AutoCloseable
intf org.jpmxcfs.log.EntrySource
meth public boolean holds(long,org.jpmxcfs.log.RecordPosition)
meth public java.util.UUID id()
meth public long committedIndex() throws org.jpmxcfs.log.JournalException
meth public long firstIndex() throws org.jpmxcfs.log.JournalException
meth public long lastIndex() throws org.jpmxcfs.log.JournalException
meth public org.jpmxcfs.log.EntrySource snapshot() throws org.jpmxcfs.log.JournalException
meth public org.jpmxcfs.log.EntrySource snapshot(long) throws org.jpmxcfs.log.JournalException
meth public org.jpmxcfs.log.JournalReader reader(long,org.jpmxcfs.log.RecordPosition) throws org.jpmxcfs.log.JournalException
meth public org.jpmxcfs.log.chronicle.JournalStat stat() throws org.jpmxcfs.log.JournalException
meth public org.jpmxcfs.log.model.Entry entry(long,org.jpmxcfs.log.RecordPosition) throws org.jpmxcfs.log.JournalException
meth public static boolean isIn(java.nio.file.Path) throws org.jpmxcfs.log.JournalException
meth public static java.nio.file.Path lockFile(java.nio.file.Path)
meth public static org.jpmxcfs.log.chronicle.ReadOnlyJournal open(java.nio.file.Path) throws org.jpmxcfs.log.JournalException
meth public void close()
meth public void searchEndFrom(long,org.jpmxcfs.log.RecordPosition)
meth public void unlock()
supr java.lang.Object
hfds behind,committedIndex,directory,lock,newestBytes,seenAt,seenIndex,segments,tail
hcls Snapshot,Tail

CLSS public final org.jpmxcfs.log.chronicle.SyncStatus
cons public init(long,long,long,long,long,java.util.Optional<java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.Optional<java.lang.String> failure()
meth public long longestWaitMillis()
meth public long oldestUnsyncedMillis()
meth public long syncCount()
meth public long syncedIndex()
meth public long writtenBytes()
supr java.lang.Record
hfds failure,longestWaitMillis,oldestUnsyncedMillis,syncCount,syncedIndex,writtenBytes

CLSS public final !enum org.jpmxcfs.log.chronicle.SystemError
fld public final static org.jpmxcfs.log.chronicle.SystemError ECONNABORTED
fld public final static org.jpmxcfs.log.chronicle.SystemError EDQUOT
fld public final static org.jpmxcfs.log.chronicle.SystemError ENOSPC
fld public final static org.jpmxcfs.log.chronicle.SystemError ENOTCONN
meth public boolean isReasonOf(java.lang.Throwable)
meth public static boolean isDiskFull(java.lang.Throwable)
meth public static org.jpmxcfs.log.chronicle.SystemError valueOf(java.lang.String)
meth public static org.jpmxcfs.log.chronicle.SystemError[] values()
supr java.lang.Enum<org.jpmxcfs.log.chronicle.SystemError>
hfds number

CLSS abstract interface org.jpmxcfs.log.chronicle.package-info

CLSS public final org.jpmxcfs.log.model.Author
cons public init(int,int,int,java.lang.String)
cons public init(int,int,int,java.lang.String,java.lang.String,java.lang.String)
fld public final static int NO_LOGIN = -1
fld public final static org.jpmxcfs.log.model.Author UNKNOWN
meth public boolean awaitsUser()
meth public boolean isApiWorker()
meth public boolean isHa()
meth public boolean isKnown()
meth public boolean isTask()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int loginUid()
meth public int person()
meth public int pid()
meth public int uid()
meth public java.lang.String apiRequest()
meth public java.lang.String apiUser()
meth public java.lang.String program()
meth public org.jpmxcfs.log.model.Author withoutApiUser()
meth public org.jpmxcfs.log.model.Author workingFor(java.lang.String,java.lang.String)
supr java.lang.Record
hfds apiRequest,apiUser,loginUid,pid,program,uid

CLSS public final org.jpmxcfs.log.model.AuthorCodec
meth public static org.jpmxcfs.log.model.Author decode(java.nio.ByteBuffer) throws org.jpmxcfs.log.model.MalformedException
meth public static org.jpmxcfs.log.model.Author decodeLong(java.nio.ByteBuffer) throws org.jpmxcfs.log.model.MalformedException
meth public static void encode(org.jpmxcfs.log.model.Author,java.nio.ByteBuffer)
meth public static void encodeLong(org.jpmxcfs.log.model.Author,java.nio.ByteBuffer)
supr java.lang.Object
hfds FIXED_BYTES

CLSS public abstract interface org.jpmxcfs.log.model.Coded
meth public abstract int code()
meth public static <%0 extends org.jpmxcfs.log.model.Coded> java.util.Optional<{%%0}> find({%%0}[],int)

CLSS public final org.jpmxcfs.log.model.Entry
cons public init(long,long,int,long,long,org.jpmxcfs.log.model.Author,org.jpmxcfs.log.model.Mutation)
cons public init(long,long,int,long,long,org.jpmxcfs.log.model.Mutation)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int origin()
meth public long index()
meth public long requestId()
meth public long term()
meth public long timeMillis()
meth public long timeSeconds()
meth public org.jpmxcfs.log.model.Author by()
meth public org.jpmxcfs.log.model.Mutation mutation()
supr java.lang.Record
hfds by,index,mutation,origin,requestId,term,timeMillis

CLSS public final org.jpmxcfs.log.model.EntryCodec
fld public final static int VERSION = 3
meth public static org.jpmxcfs.log.model.Entry decode(java.nio.ByteBuffer) throws org.jpmxcfs.log.model.MalformedException
meth public static void encode(org.jpmxcfs.log.model.Entry,java.nio.ByteBuffer)
supr java.lang.Object
hfds FIXED_BYTES,WITHOUT_AUTHOR,WITH_API_USER,WITH_PROCESS

CLSS public final org.jpmxcfs.log.model.Limits
fld public final static int ADDRESS_BYTES_MAX = 255
fld public final static int API_TEXT_BYTES_MAX = 255
fld public final static int CHECKSUM_BYTES = 32
fld public final static int DROPPED_INODES_MAX = 65536
fld public final static int ENTRY_BYTES_MAX = 1057406
fld public final static int FILE_BYTES_MAX = 1048576
fld public final static int LOG_NAME_BYTES_MAX = 255
fld public final static int LOG_TEXT_BYTES_MAX = 4096
fld public final static int MEMBERS_MAX = 64
fld public final static int NAME_BYTES_MAX = 1024
fld public final static int PATH_BYTES_MAX = 4095
fld public final static int PROGRAM_BYTES_MAX = 63
fld public final static int TREE_NODES_MAX = 262144
fld public final static long TREE_BYTES_MAX = 134217728
fld public final static long U32_MAX = 4294967295
supr java.lang.Object

CLSS public final org.jpmxcfs.log.model.LinkAddress
cons public init(int,java.lang.String,int)
fld public final static int LINKS_MAX = 8
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int link()
meth public int port()
meth public java.lang.String host()
meth public static org.jpmxcfs.log.model.LinkAddress of(org.jpmxcfs.log.model.Member)
supr java.lang.Record
hfds host,link,port

CLSS public final org.jpmxcfs.log.model.Location
cons public init(long,java.lang.String)
meth public boolean equals(java.lang.Object)
meth public final java.lang.String toString()
meth public int hashCode()
meth public java.lang.String path()
meth public long base()
meth public static boolean isNormal(java.lang.String)
meth public static org.jpmxcfs.log.model.Location of(java.lang.String)
meth public static org.jpmxcfs.log.model.Location of(long)
supr java.lang.Record
hfds base,path

CLSS public final org.jpmxcfs.log.model.MalformedException
cons public init(java.lang.String)
cons public init(java.lang.String,java.lang.Throwable)
supr java.lang.Exception
hfds serialVersionUID

CLSS public final org.jpmxcfs.log.model.Member
cons public init(int,java.lang.String,java.lang.String,int,boolean)
cons public init(int,java.lang.String,java.lang.String,int,boolean,org.jpmxcfs.log.model.Member$Kind)
innr public final static !enum Kind
meth public boolean voter()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int id()
meth public int port()
meth public java.lang.String address()
meth public java.lang.String name()
meth public org.jpmxcfs.log.model.Member withName(java.lang.String)
meth public org.jpmxcfs.log.model.Member withVote(boolean)
meth public org.jpmxcfs.log.model.Member$Kind kind()
supr java.lang.Record
hfds address,id,kind,name,port,voter

CLSS public final static !enum org.jpmxcfs.log.model.Member$Kind
 outer org.jpmxcfs.log.model.Member
fld public final static org.jpmxcfs.log.model.Member$Kind NODE
fld public final static org.jpmxcfs.log.model.Member$Kind STANDBY
fld public final static org.jpmxcfs.log.model.Member$Kind WITNESS
intf org.jpmxcfs.log.model.Coded
meth public int code()
meth public static org.jpmxcfs.log.model.Member$Kind valueOf(java.lang.String)
meth public static org.jpmxcfs.log.model.Member$Kind[] values()
supr java.lang.Enum<org.jpmxcfs.log.model.Member$Kind>
hfds code

CLSS public abstract interface org.jpmxcfs.log.model.Mutation
innr public final static Create
innr public final static Delete
innr public final static LogMessage
innr public final static MakeDirectory
innr public final static MembersChanged
innr public final static Rename
innr public final static SetMtime
innr public final static TermOpened
innr public final static Truncate
innr public final static Unlock
innr public final static VerificationAsked
innr public final static Write
meth public abstract org.jpmxcfs.log.model.MutationKind kind()
meth public org.jpmxcfs.log.model.Location at()
meth public org.jpmxcfs.log.model.Mutation relocated(java.util.function.UnaryOperator<org.jpmxcfs.log.model.Location>)

CLSS public final static org.jpmxcfs.log.model.Mutation$Create
 outer org.jpmxcfs.log.model.Mutation
cons public init(org.jpmxcfs.log.model.Location)
intf org.jpmxcfs.log.model.Mutation
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public org.jpmxcfs.log.model.Location at()
meth public org.jpmxcfs.log.model.MutationKind kind()
supr java.lang.Record
hfds at

CLSS public final static org.jpmxcfs.log.model.Mutation$Delete
 outer org.jpmxcfs.log.model.Mutation
cons public init(org.jpmxcfs.log.model.Location)
intf org.jpmxcfs.log.model.Mutation
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public org.jpmxcfs.log.model.Location at()
meth public org.jpmxcfs.log.model.MutationKind kind()
supr java.lang.Record
hfds at

CLSS public final static org.jpmxcfs.log.model.Mutation$LogMessage
 outer org.jpmxcfs.log.model.Mutation
cons public init(int,int,java.lang.String,java.lang.String,java.lang.String,java.lang.String)
intf org.jpmxcfs.log.model.Mutation
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int pid()
meth public int priority()
meth public java.lang.String node()
meth public java.lang.String tag()
meth public java.lang.String text()
meth public java.lang.String user()
meth public org.jpmxcfs.log.model.MutationKind kind()
supr java.lang.Record
hfds node,pid,priority,tag,text,user

CLSS public final static org.jpmxcfs.log.model.Mutation$MakeDirectory
 outer org.jpmxcfs.log.model.Mutation
cons public init(org.jpmxcfs.log.model.Location)
intf org.jpmxcfs.log.model.Mutation
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public org.jpmxcfs.log.model.Location at()
meth public org.jpmxcfs.log.model.MutationKind kind()
supr java.lang.Record
hfds at

CLSS public final static org.jpmxcfs.log.model.Mutation$MembersChanged
 outer org.jpmxcfs.log.model.Mutation
cons public init(java.util.List<org.jpmxcfs.log.model.Member>)
intf org.jpmxcfs.log.model.Mutation
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<org.jpmxcfs.log.model.Member> members()
meth public org.jpmxcfs.log.model.MutationKind kind()
supr java.lang.Record
hfds members

CLSS public final static org.jpmxcfs.log.model.Mutation$Rename
 outer org.jpmxcfs.log.model.Mutation
cons public init(org.jpmxcfs.log.model.Location,org.jpmxcfs.log.model.Location)
intf org.jpmxcfs.log.model.Mutation
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public org.jpmxcfs.log.model.Location from()
meth public org.jpmxcfs.log.model.Location to()
meth public org.jpmxcfs.log.model.MutationKind kind()
supr java.lang.Record
hfds from,to

CLSS public final static org.jpmxcfs.log.model.Mutation$SetMtime
 outer org.jpmxcfs.log.model.Mutation
cons public init(org.jpmxcfs.log.model.Location,long)
intf org.jpmxcfs.log.model.Mutation
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long mtime()
meth public org.jpmxcfs.log.model.Location at()
meth public org.jpmxcfs.log.model.MutationKind kind()
supr java.lang.Record
hfds at,mtime

CLSS public final static org.jpmxcfs.log.model.Mutation$TermOpened
 outer org.jpmxcfs.log.model.Mutation
cons public init()
intf org.jpmxcfs.log.model.Mutation
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public org.jpmxcfs.log.model.MutationKind kind()
supr java.lang.Record

CLSS public final static org.jpmxcfs.log.model.Mutation$Truncate
 outer org.jpmxcfs.log.model.Mutation
cons public init(org.jpmxcfs.log.model.Location,long)
intf org.jpmxcfs.log.model.Mutation
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long size()
meth public org.jpmxcfs.log.model.Location at()
meth public org.jpmxcfs.log.model.MutationKind kind()
supr java.lang.Record
hfds at,size

CLSS public final static org.jpmxcfs.log.model.Mutation$Unlock
 outer org.jpmxcfs.log.model.Mutation
cons public init(org.jpmxcfs.log.model.Location,byte[])
intf org.jpmxcfs.log.model.Mutation
meth public boolean equals(java.lang.Object)
meth public byte[] checksum()
meth public final java.lang.String toString()
meth public int hashCode()
meth public org.jpmxcfs.log.model.Location at()
meth public org.jpmxcfs.log.model.MutationKind kind()
supr java.lang.Record
hfds at,checksum

CLSS public final static org.jpmxcfs.log.model.Mutation$VerificationAsked
 outer org.jpmxcfs.log.model.Mutation
cons public init()
intf org.jpmxcfs.log.model.Mutation
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public org.jpmxcfs.log.model.MutationKind kind()
supr java.lang.Record

CLSS public final static org.jpmxcfs.log.model.Mutation$Write
 outer org.jpmxcfs.log.model.Mutation
cons public init(org.jpmxcfs.log.model.Location,long,byte[])
fld public final static long AT_END = 1048577
intf org.jpmxcfs.log.model.Mutation
meth public boolean equals(java.lang.Object)
meth public boolean isAppend()
meth public byte[] data()
meth public final java.lang.String toString()
meth public int hashCode()
meth public long offset()
meth public org.jpmxcfs.log.model.Location at()
meth public org.jpmxcfs.log.model.MutationKind kind()
supr java.lang.Record
hfds at,data,offset

CLSS public final org.jpmxcfs.log.model.MutationCodec
fld public final static int VERSION = 4
fld public final static int VERSION_WITH_WITNESSES = 4
meth public static byte duty(org.jpmxcfs.log.model.Member)
meth public static java.util.List<org.jpmxcfs.log.model.Member> decodeMembers(java.nio.ByteBuffer) throws org.jpmxcfs.log.model.MalformedException
meth public static org.jpmxcfs.log.model.Mutation decode(java.nio.ByteBuffer) throws org.jpmxcfs.log.model.MalformedException
meth public static void encode(org.jpmxcfs.log.model.Mutation,java.nio.ByteBuffer)
meth public static void encodeMembers(java.util.List<org.jpmxcfs.log.model.Member>,java.nio.ByteBuffer)
supr java.lang.Object
hfds DIRECTORY,FILE,KINDS,MEMBERS_OF_KINDS_CHANGED

CLSS public final !enum org.jpmxcfs.log.model.MutationKind
fld public final static org.jpmxcfs.log.model.MutationKind COMMON_VERSION
fld public final static org.jpmxcfs.log.model.MutationKind CREATE
fld public final static org.jpmxcfs.log.model.MutationKind DELETE
fld public final static org.jpmxcfs.log.model.MutationKind DROPPED
fld public final static org.jpmxcfs.log.model.MutationKind LOG_MESSAGE
fld public final static org.jpmxcfs.log.model.MutationKind MAKE_DIRECTORY
fld public final static org.jpmxcfs.log.model.MutationKind MEMBERS_CHANGED
fld public final static org.jpmxcfs.log.model.MutationKind RENAME
fld public final static org.jpmxcfs.log.model.MutationKind ROW
fld public final static org.jpmxcfs.log.model.MutationKind SET_MTIME
fld public final static org.jpmxcfs.log.model.MutationKind TERM_OPENED
fld public final static org.jpmxcfs.log.model.MutationKind TRANSFER_BEGUN
fld public final static org.jpmxcfs.log.model.MutationKind TRANSFER_COMMITTED
fld public final static org.jpmxcfs.log.model.MutationKind TRUNCATE
fld public final static org.jpmxcfs.log.model.MutationKind UNLOCK
fld public final static org.jpmxcfs.log.model.MutationKind VERIFICATION_ASKED
fld public final static org.jpmxcfs.log.model.MutationKind WRITE
intf org.jpmxcfs.log.model.Coded
meth public int code()
meth public static org.jpmxcfs.log.model.MutationKind valueOf(java.lang.String)
meth public static org.jpmxcfs.log.model.MutationKind[] values()
supr java.lang.Enum<org.jpmxcfs.log.model.MutationKind>
hfds code,version

CLSS public final org.jpmxcfs.log.model.Names
meth public static boolean isText(byte[])
meth public static byte[] toBytes(java.lang.String)
meth public static java.lang.String ofBytes(byte[])
meth public static java.lang.String ofText(java.lang.String)
meth public static java.lang.String toText(java.lang.String)
meth public static java.lang.String toTextReplacing(java.lang.String)
supr java.lang.Object

CLSS public final org.jpmxcfs.log.model.Outcome
cons public init(org.jpmxcfs.log.model.Refusal,int)
meth public boolean isDone()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int count()
meth public org.jpmxcfs.log.model.Refusal refusal()
meth public static org.jpmxcfs.log.model.Outcome done()
meth public static org.jpmxcfs.log.model.Outcome refused(org.jpmxcfs.log.model.Refusal)
meth public static org.jpmxcfs.log.model.Outcome written(int)
supr java.lang.Record
hfds DONE,count,refusal

CLSS public final !enum org.jpmxcfs.log.model.Refusal
fld public final static org.jpmxcfs.log.model.Refusal BUSY
fld public final static org.jpmxcfs.log.model.Refusal EXISTS
fld public final static org.jpmxcfs.log.model.Refusal FILE_TOO_LARGE
fld public final static org.jpmxcfs.log.model.Refusal FORBIDDEN
fld public final static org.jpmxcfs.log.model.Refusal INVALID
fld public final static org.jpmxcfs.log.model.Refusal IO_ERROR
fld public final static org.jpmxcfs.log.model.Refusal IS_A_DIRECTORY
fld public final static org.jpmxcfs.log.model.Refusal NAME_TOO_LONG
fld public final static org.jpmxcfs.log.model.Refusal NOT_A_DIRECTORY
fld public final static org.jpmxcfs.log.model.Refusal NOT_EMPTY
fld public final static org.jpmxcfs.log.model.Refusal NOT_FOUND
fld public final static org.jpmxcfs.log.model.Refusal NO_QUORUM
fld public final static org.jpmxcfs.log.model.Refusal NO_SPACE
fld public final static org.jpmxcfs.log.model.Refusal TIMED_OUT
intf org.jpmxcfs.log.model.Coded
meth public int code()
meth public static org.jpmxcfs.log.model.Refusal valueOf(java.lang.String)
meth public static org.jpmxcfs.log.model.Refusal[] values()
supr java.lang.Enum<org.jpmxcfs.log.model.Refusal>
hfds code

CLSS public final org.jpmxcfs.log.model.RemovedContent
meth public static boolean isAll(byte[])
meth public static boolean isIn(byte[])
meth public static byte[] contentOf(org.jpmxcfs.log.model.Entry)
meth public static byte[] ofSize(int)
meth public static org.jpmxcfs.log.model.Entry removeFrom(org.jpmxcfs.log.model.Entry)
supr java.lang.Object
hfds NOTHING,SUBSTITUTE

CLSS public final org.jpmxcfs.log.model.RemovedText
fld public final static int LENGTH_MIN = 4
meth public static boolean isIn(java.lang.String)
meth public static boolean isIn(org.jpmxcfs.log.model.Entry)
meth public static int keptLength(java.lang.String)
meth public static java.lang.String keeping(int,java.lang.String)
supr java.lang.Object
hfds MARK

CLSS public final org.jpmxcfs.log.model.SnapshotMetadata
cons public init(long,long,java.util.List<org.jpmxcfs.log.model.Member>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<org.jpmxcfs.log.model.Member> members()
meth public long index()
meth public long term()
supr java.lang.Record
hfds index,members,term

CLSS public abstract interface org.jpmxcfs.log.model.Transfer
innr public final static !enum Source
innr public final static Begun
innr public final static Committed
innr public final static CommonVersion
innr public final static Dropped
innr public final static Row
intf org.jpmxcfs.log.model.Mutation

CLSS public final static org.jpmxcfs.log.model.Transfer$Begun
 outer org.jpmxcfs.log.model.Transfer
cons public init(org.jpmxcfs.log.model.Transfer$Source,int,long,java.lang.String)
intf org.jpmxcfs.log.model.Transfer
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int node()
meth public java.lang.String reason()
meth public long version()
meth public org.jpmxcfs.log.model.MutationKind kind()
meth public org.jpmxcfs.log.model.Transfer$Source source()
supr java.lang.Record
hfds node,reason,source,version

CLSS public final static org.jpmxcfs.log.model.Transfer$Committed
 outer org.jpmxcfs.log.model.Transfer
cons public init(byte[])
intf org.jpmxcfs.log.model.Transfer
meth public boolean equals(java.lang.Object)
meth public byte[] digest()
meth public final java.lang.String toString()
meth public int hashCode()
meth public org.jpmxcfs.log.model.MutationKind kind()
supr java.lang.Record
hfds digest

CLSS public final static org.jpmxcfs.log.model.Transfer$CommonVersion
 outer org.jpmxcfs.log.model.Transfer
cons public init(long)
intf org.jpmxcfs.log.model.Transfer
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long version()
meth public org.jpmxcfs.log.model.MutationKind kind()
supr java.lang.Record
hfds version

CLSS public final static org.jpmxcfs.log.model.Transfer$Dropped
 outer org.jpmxcfs.log.model.Transfer
cons public init(long[])
intf org.jpmxcfs.log.model.Transfer
meth public boolean equals(java.lang.Object)
meth public final java.lang.String toString()
meth public int hashCode()
meth public long[] inodes()
meth public org.jpmxcfs.log.model.MutationKind kind()
meth public static java.util.List<org.jpmxcfs.log.model.Transfer$Dropped> of(long[])
supr java.lang.Record
hfds inodes

CLSS public final static org.jpmxcfs.log.model.Transfer$Row
 outer org.jpmxcfs.log.model.Transfer
cons public init(long,long,long,int,long,boolean,java.lang.String,byte[])
intf org.jpmxcfs.log.model.Transfer
meth public boolean directory()
meth public boolean equals(java.lang.Object)
meth public byte[] data()
meth public final java.lang.String toString()
meth public int hashCode()
meth public int writer()
meth public java.lang.String name()
meth public long inode()
meth public long mtime()
meth public long parent()
meth public long version()
meth public org.jpmxcfs.log.model.MutationKind kind()
supr java.lang.Record
hfds data,directory,inode,mtime,name,parent,version,writer

CLSS public final static !enum org.jpmxcfs.log.model.Transfer$Source
 outer org.jpmxcfs.log.model.Transfer
fld public final static org.jpmxcfs.log.model.Transfer$Source DATABASE
fld public final static org.jpmxcfs.log.model.Transfer$Source NODE
intf org.jpmxcfs.log.model.Coded
meth public int code()
meth public static org.jpmxcfs.log.model.Transfer$Source valueOf(java.lang.String)
meth public static org.jpmxcfs.log.model.Transfer$Source[] values()
supr java.lang.Enum<org.jpmxcfs.log.model.Transfer$Source>
hfds code

CLSS public final org.jpmxcfs.log.model.TreePaths
fld public final static java.lang.String LOCKS = "priv/lock"
fld public final static java.lang.String OWN = "priv/jpmxcfs"
fld public final static java.lang.String PRIVATE = "priv"
meth public static boolean isPrivate(java.lang.String)
meth public static boolean isSecret(java.lang.String)
meth public static java.lang.String normalized(java.lang.String)
supr java.lang.Object
hfds KEY,NODES

CLSS abstract interface org.jpmxcfs.log.model.package-info

CLSS abstract interface org.jpmxcfs.log.package-info

CLSS public final org.jpmxcfs.log.util.BackgroundTask
cons public init(java.lang.String,long,org.jpmxcfs.log.util.BackgroundTask$Step,java.util.function.BiConsumer<java.lang.String,java.lang.Exception>)
fld public final static long END = -1
fld public final static long UNTIL_WOKEN = 9223372036854775807
innr public abstract interface static Step
intf java.lang.AutoCloseable
meth public boolean isStopped()
meth public boolean stop()
meth public java.lang.String trouble()
meth public long attempt()
meth public void close()
meth public void recovered()
meth public void rest(long)
meth public void start()
meth public void startAfter(long)
meth public void wake()
supr java.lang.Object
hfds STOP_MILLIS_MAX,firstNanos,isStopped,isWoken,report,retryNanos,step,thread,trouble

CLSS public abstract interface static org.jpmxcfs.log.util.BackgroundTask$Step
 outer org.jpmxcfs.log.util.BackgroundTask
meth public abstract long run() throws java.io.IOException

CLSS public final org.jpmxcfs.log.util.BinarySearch
meth public static int firstFrom(int,java.util.function.IntPredicate)
supr java.lang.Object

CLSS public final org.jpmxcfs.log.util.BoundedCache<%0 extends java.lang.Object, %1 extends java.lang.Object>
cons public init(long)
meth public java.util.List<{org.jpmxcfs.log.util.BoundedCache%1}> put({org.jpmxcfs.log.util.BoundedCache%0},{org.jpmxcfs.log.util.BoundedCache%1},long)
meth public void remove({org.jpmxcfs.log.util.BoundedCache%0})
meth public {org.jpmxcfs.log.util.BoundedCache%1} get({org.jpmxcfs.log.util.BoundedCache%0})
supr java.lang.Object
hfds OVERHEAD_BYTES,bytes,bytesMax,values
hcls Sized

CLSS public final org.jpmxcfs.log.util.DaemonThreads
meth public static boolean drain(java.util.concurrent.ExecutorService,long)
meth public static boolean hasStack(long)
meth public static boolean join(java.lang.Thread,long)
meth public static java.lang.Thread create(java.lang.String,java.lang.Runnable)
meth public static java.lang.Thread create(java.lang.String,long,java.lang.Runnable)
meth public static java.util.concurrent.ExecutorService pool(java.lang.String,int,int)
meth public static java.util.concurrent.ThreadFactory factory(java.lang.String)
meth public static void stop(java.util.concurrent.ExecutorService)
supr java.lang.Object
hfds DEFAULT_STACK,IDLE_SECONDS_MAX,STOP_SECONDS_MAX
hcls Sized

CLSS public final org.jpmxcfs.log.util.DiskSpace
meth public static long freeBytes(java.nio.file.Path)
meth public static void reclaim(java.nio.file.Path) throws java.io.IOException
supr java.lang.Object
hfds EXT4_OWN_BYTES_MAX,EXT4_OWN_PART,IS_ROOT

CLSS public final org.jpmxcfs.log.util.FailureText
meth public static java.lang.String of(java.lang.Exception)
meth public static java.lang.String oneLine(java.lang.String)
supr java.lang.Object

CLSS public final org.jpmxcfs.log.util.FileTree
fld public final static java.nio.file.attribute.FileAttribute<?> OWNER_FILE
fld public final static java.nio.file.attribute.FileAttribute<java.util.Set<java.nio.file.attribute.PosixFilePermission>> OWNER_ONLY
meth public !varargs static void copy(java.nio.file.Path,java.nio.file.Path,java.nio.file.LinkOption[]) throws java.io.IOException
meth public static boolean isEmpty(java.nio.file.Path) throws java.io.IOException
meth public static void createInPlaceOf(java.nio.file.Path,java.nio.file.Path) throws java.io.IOException
meth public static void delete(java.nio.file.Path) throws java.io.IOException
supr java.lang.Object

CLSS public final org.jpmxcfs.log.util.Invariants
meth public static void check(boolean,java.lang.String,long,long)
supr java.lang.Object

CLSS public final org.jpmxcfs.log.util.Plural
meth public static java.lang.String of(long,java.lang.String)
supr java.lang.Object

CLSS public final org.jpmxcfs.log.util.Polling
innr public abstract interface static Look
meth public static <%0 extends java.lang.Exception> boolean await(java.time.Duration,org.jpmxcfs.log.util.Polling$Look<java.lang.Boolean,{%%0}>) throws {%%0}
meth public static <%0 extends java.lang.Object, %1 extends java.lang.Exception> {%%0} until(java.time.Duration,org.jpmxcfs.log.util.Polling$Look<{%%0},{%%1}>,java.util.function.Predicate<{%%0}>) throws {%%1}
supr java.lang.Object
hfds PAUSE_NANOS_MAX,PAUSE_NANOS_MIN

CLSS public abstract interface static org.jpmxcfs.log.util.Polling$Look<%0 extends java.lang.Object, %1 extends java.lang.Exception>
 outer org.jpmxcfs.log.util.Polling
 anno 0 java.lang.FunctionalInterface()
meth public abstract {org.jpmxcfs.log.util.Polling$Look%0} take() throws {org.jpmxcfs.log.util.Polling$Look%1}

CLSS public org.jpmxcfs.log.util.RefusedException
cons public init(java.lang.String,java.lang.String)
meth public java.lang.String reason()
meth public java.lang.String remedy()
meth public org.jpmxcfs.log.util.RefusedException withReason(java.lang.String)
supr org.jpmxcfs.log.util.UserException
hfds reason,remedy,serialVersionUID

CLSS public final org.jpmxcfs.log.util.Sha256
fld public final static int BYTES = 32
meth public static byte[] of(byte[])
meth public static java.security.MessageDigest begin()
supr java.lang.Object

CLSS public org.jpmxcfs.log.util.UserException
cons public init(java.io.IOException)
cons public init(java.lang.String)
cons public init(java.lang.String,java.lang.Throwable)
supr java.io.IOException
hfds serialVersionUID

CLSS public final org.jpmxcfs.log.util.WorkBudget
innr public abstract interface static Work
innr public final static Exceeded
intf java.lang.AutoCloseable
meth public java.lang.String excess()
meth public long allocatedBytes()
meth public static <%0 extends java.lang.Object> {%%0} unchecked(org.jpmxcfs.log.util.WorkBudget$Work<{%%0}>) throws java.io.IOException
meth public static org.jpmxcfs.log.util.WorkBudget begin(long,long,long)
meth public static org.jpmxcfs.log.util.WorkBudget leaving(long)
meth public static void check()
meth public void close()
supr java.lang.Object
hfds CURRENT,HEAP_LOOK_EVERY_BYTES,bytesMax,deadlineNanos,excess,heapLookBytes,threads,uncountedBytes,usedHeapBytesMax

CLSS public final static org.jpmxcfs.log.util.WorkBudget$Exceeded
 outer org.jpmxcfs.log.util.WorkBudget
supr java.lang.RuntimeException
hfds serialVersionUID

CLSS public abstract interface static org.jpmxcfs.log.util.WorkBudget$Work<%0 extends java.lang.Object>
 outer org.jpmxcfs.log.util.WorkBudget
 anno 0 java.lang.FunctionalInterface()
meth public abstract {org.jpmxcfs.log.util.WorkBudget$Work%0} run() throws java.io.IOException

CLSS abstract interface org.jpmxcfs.log.util.package-info

CLSS public final org.jpmxcfs.materializer.FlushStatus
cons public init(long,long,long,long,long,boolean,long,java.util.Optional<java.lang.String>)
meth public boolean isWhole()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.Optional<java.lang.String> lastError()
meth public long failureCount()
meth public long flushCount()
meth public long flushedIndex()
meth public long lagMillis()
meth public long pendingBytes()
meth public long writtenBytes()
supr java.lang.Record
hfds failureCount,flushCount,flushedIndex,isWhole,lagMillis,lastError,pendingBytes,writtenBytes

CLSS public final org.jpmxcfs.materializer.HotFiles
intf org.jpmxcfs.log.SyncRule
meth public org.jpmxcfs.log.SyncRule$SyncDelay delay(long,long)
supr java.lang.Object
hfds APPLY_MILLIS_MAX,ONE_CHANGE_NANOS,RECENT_MAX,RECENT_NANOS,appliedIndex,lastingCount,lastingIndex,nanoClock,recent,rewriteIndex,urgentIndex
hcls Activity

CLSS public final org.jpmxcfs.materializer.Materializer
intf java.lang.AutoCloseable
meth public boolean hasLastingChangeAfter(long)
meth public java.util.concurrent.locks.ReentrantLock baseLock()
meth public long copyTo(java.nio.file.Path) throws java.io.IOException
meth public long flushedIndex()
meth public long lastingChangeCount()
meth public org.jpmxcfs.log.SyncRule syncRule()
meth public org.jpmxcfs.log.model.Outcome apply(org.jpmxcfs.log.model.Entry)
meth public org.jpmxcfs.materializer.FlushStatus status()
meth public org.jpmxcfs.materializer.sqlite.DatabaseRepair repair()
meth public org.jpmxcfs.materializer.sqlite.SqliteStore store()
meth public org.jpmxcfs.materializer.tree.StateCut cut() throws java.io.IOException
meth public org.jpmxcfs.materializer.tree.Tree tree()
meth public static org.jpmxcfs.materializer.Materializer open(org.jpmxcfs.materializer.sqlite.SqliteStore,org.jpmxcfs.log.Journal,java.util.UUID,long,org.jpmxcfs.materializer.MaterializerConfig,java.util.function.LongSupplier) throws java.io.IOException
meth public void close() throws java.io.IOException
meth public void editLog(java.util.function.UnaryOperator<org.jpmxcfs.materializer.views.LogLine>)
meth public void enableRepair(java.nio.file.Path,java.time.InstantSource)
meth public void flush() throws java.io.IOException
meth public void install(java.nio.file.Path,long) throws java.io.IOException
meth public void onCheckpoint(java.util.function.LongConsumer)
meth public void onFlush(java.util.function.LongConsumer)
supr java.lang.Object
hfds CLEANER,LOG,REPORT_ENTRIES,baseLock,broken,checkpointListener,config,current,drained,failureCount,flushCount,flushListener,flushLock,flushing,hotFiles,journal,journalId,lastError,lock,nanoClock,repair,reportedIndex,schedule,stateLock
hcls StoredTree

CLSS public final org.jpmxcfs.materializer.MaterializerConfig
cons public init(int,int,int,int)
fld public final static org.jpmxcfs.materializer.MaterializerConfig DEFAULT
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int contentCacheBytes()
meth public int flushBytes()
meth public int flushDelayMillis()
meth public int retryMillis()
meth public static org.jpmxcfs.materializer.MaterializerConfig withFlushDelay(int)
supr java.lang.Record
hfds FLUSH_ENTRIES,QUIET_MILLIS_MAX,contentCacheBytes,flushBytes,flushDelayMillis,retryMillis

CLSS public final org.jpmxcfs.materializer.history.AtomicWrites
meth public static boolean isTemporary(java.lang.String)
meth public static java.lang.String targetOf(java.lang.String)
meth public static java.util.List<org.jpmxcfs.materializer.history.PathChange> combine(java.util.List<org.jpmxcfs.materializer.history.PathChange>)
supr java.lang.Object
hfds DURATION_MILLIS_MAX,TEMPORARY,combined,earlier,placeByTemporary
hcls EarlierChanges

CLSS public final org.jpmxcfs.materializer.history.BackgroundPaths
meth public static boolean isAny(java.lang.String)
meth public static boolean isEphemeral(java.lang.String)
meth public static boolean isGenerated(java.lang.String)
meth public static boolean isOfServices(java.lang.String)
meth public static boolean isState(java.lang.String)
supr java.lang.Object
hfds EPHEMERAL,GENERATED,OF_EDITORS,OF_SERVICES,RECORDS

CLSS public final org.jpmxcfs.materializer.history.DatabaseRebuild
cons public init(org.jpmxcfs.log.EntrySource,java.util.UUID,java.nio.file.Path)
meth public long exportTo(java.nio.file.Path,long,org.jpmxcfs.materializer.history.ProgressListener) throws java.io.IOException
meth public static void run(java.nio.file.Path,java.nio.file.Path,org.jpmxcfs.log.EntrySource,java.util.UUID,long,org.jpmxcfs.materializer.history.ProgressListener) throws java.io.IOException
supr java.lang.Object
hfds base,entries,journalId
hcls Base

CLSS public final org.jpmxcfs.materializer.history.HistoryIndex
meth public long lastIndexAt(long)
meth public long lastIndexBefore(long)
meth public static java.nio.file.Path in(java.nio.file.Path)
meth public static void newest(java.nio.file.Path,java.util.UUID,java.util.function.BiConsumer<java.lang.Long,org.jpmxcfs.log.RecordPosition>)
supr java.lang.Object
hfds DIRECTORY,LOG,PARTS,STATE,USED_PARTS_MAX,complete,completed,directory,floor,journal,journalId,parts,usedParts

CLSS public final org.jpmxcfs.materializer.history.HistoryIndexer
cons public init(java.nio.file.Path,java.nio.file.Path)
meth public boolean advance(org.jpmxcfs.log.EntrySource,java.util.UUID) throws java.io.IOException
meth public boolean isDue(long)
meth public void drop(long) throws java.io.IOException
meth public void dropAll() throws java.io.IOException
meth public void segmentsEnded(long)
supr java.lang.Object
hfds ENTRY_BYTES,FILE_BYTES_MAX,FREQUENT_CHANGES_MIN,PART_BYTES_MAX,PART_ENTRIES_MIN,STATE_WORTH,TREE_NODES_MAX,base,directory,endedTo,entriesMin,fileBytesMax,frequentMin,newest,seenTo

CLSS public final org.jpmxcfs.materializer.history.LateAuthor
cons public init(long,long,int,org.jpmxcfs.log.model.Author)
cons public init(long,long,int,org.jpmxcfs.log.model.Author,org.jpmxcfs.materializer.history.LateAuthor$Source)
cons public init(long,long,int,org.jpmxcfs.log.model.Author,org.jpmxcfs.materializer.history.LateAuthor$Source,java.lang.String)
innr public final static !enum Source
meth public boolean covers(long,int,org.jpmxcfs.log.model.Author)
meth public boolean locates(long,int,org.jpmxcfs.log.model.Author)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int origin()
meth public java.lang.String client()
meth public long firstIndex()
meth public long lastIndex()
meth public org.jpmxcfs.log.model.Author by()
meth public org.jpmxcfs.log.model.Mutation$LogMessage message(java.lang.String)
meth public org.jpmxcfs.materializer.history.LateAuthor from(java.lang.String)
meth public org.jpmxcfs.materializer.history.LateAuthor through(org.jpmxcfs.materializer.history.LateAuthor)
meth public org.jpmxcfs.materializer.history.LateAuthor$Source source()
meth public org.jpmxcfs.materializer.history.PathChange applyTo(org.jpmxcfs.materializer.history.PathChange)
meth public static boolean isAddress(java.lang.String)
meth public static boolean isClientFound(java.lang.String,java.lang.String)
meth public static boolean isForwarded(java.lang.String)
meth public static java.lang.String clientWords(java.lang.String)
meth public static java.lang.String editText(java.lang.String,java.lang.String,java.util.function.UnaryOperator<java.lang.String>)
meth public static java.lang.String via(java.lang.String)
meth public static java.lang.String withoutClient(java.lang.String)
meth public static java.util.Optional<org.jpmxcfs.materializer.history.LateAuthor> of(org.jpmxcfs.log.model.Entry)
meth public static org.jpmxcfs.log.model.Mutation$LogMessage message(long,long,java.lang.String,org.jpmxcfs.log.model.Author)
supr java.lang.Record
hfds ADDRESS,CLIENT,FORWARDER,PRIORITY_INFO,TEXT,VIA,by,client,firstIndex,lastIndex,origin,source

CLSS public final static !enum org.jpmxcfs.materializer.history.LateAuthor$Source
 outer org.jpmxcfs.materializer.history.LateAuthor
fld public final static org.jpmxcfs.materializer.history.LateAuthor$Source ACCESS_LOG
fld public final static org.jpmxcfs.materializer.history.LateAuthor$Source REPORT
meth public static org.jpmxcfs.materializer.history.LateAuthor$Source valueOf(java.lang.String)
meth public static org.jpmxcfs.materializer.history.LateAuthor$Source[] values()
supr java.lang.Enum<org.jpmxcfs.materializer.history.LateAuthor$Source>
hfds tag

CLSS public final org.jpmxcfs.materializer.history.LiveHistory
innr public final static News
intf java.lang.AutoCloseable
meth public boolean isWornOut()
meth public boolean knows(java.lang.String) throws java.io.IOException
meth public java.lang.String nameAt(java.lang.String,long) throws java.io.IOException
meth public java.util.List<org.jpmxcfs.materializer.history.PathChange> changesOf(java.lang.String,long,int) throws java.io.IOException
meth public java.util.List<org.jpmxcfs.materializer.history.PathChange> changesOf(java.lang.String,long,int,org.jpmxcfs.materializer.history.Selection) throws java.io.IOException
meth public java.util.List<org.jpmxcfs.materializer.history.PathChange> renames(java.lang.String,long,int,java.util.function.Predicate<org.jpmxcfs.materializer.history.PathChange>) throws java.io.IOException
meth public java.util.List<org.jpmxcfs.materializer.history.PathChange> transfers() throws java.io.IOException
meth public long contentBytes()
meth public org.jpmxcfs.materializer.history.HistoryIndex searched()
meth public org.jpmxcfs.materializer.history.LiveHistory$News after(long,int) throws java.io.IOException
meth public org.jpmxcfs.materializer.history.NodeNames nodes()
meth public org.jpmxcfs.materializer.history.PathChange changeWith(java.lang.String,long) throws java.io.IOException
meth public static org.jpmxcfs.materializer.history.LiveHistory open(org.jpmxcfs.materializer.history.Timeline,long,org.jpmxcfs.materializer.history.ProgressListener) throws java.io.IOException
meth public void advance(long,org.jpmxcfs.materializer.history.ProgressListener) throws java.io.IOException
meth public void close()
meth public void forEach(java.lang.String,long,long,org.jpmxcfs.materializer.history.Selection,java.util.function.Predicate<org.jpmxcfs.materializer.history.PathChange>) throws java.io.IOException
supr java.lang.Object
hfds COMPLETION_ENTRIES_MAX,PART_CHANGES_MAX,READ_ENTRIES_MAX,baseIndex,index,indexedRevision,newest,newestPart,openedAt,replayer
hcls Completion,Period,RenameTracker

CLSS public final static org.jpmxcfs.materializer.history.LiveHistory$News
 outer org.jpmxcfs.materializer.history.LiveHistory
cons public init(java.util.List<org.jpmxcfs.materializer.history.PathChange>,long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<org.jpmxcfs.materializer.history.PathChange> changes()
meth public long from()
supr java.lang.Record
hfds changes,from

CLSS public final org.jpmxcfs.materializer.history.NodeNames
cons public init(java.util.Map<java.lang.Integer,java.lang.String>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String of(int)
meth public java.util.Map<java.lang.Integer,java.lang.String> names()
meth public static org.jpmxcfs.materializer.history.NodeNames of(org.jpmxcfs.materializer.tree.Tree)
supr java.lang.Record
hfds ID,LOCAL,NAME,NODE,names

CLSS public final org.jpmxcfs.materializer.history.OverwrittenChange
cons public init(java.lang.String,java.util.Optional<org.jpmxcfs.materializer.tree.Attributes>)
innr public final static Found
innr public final static Logged
meth public boolean isIn(java.lang.String)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String path()
meth public java.util.Optional<org.jpmxcfs.materializer.tree.Attributes> changed()
meth public static java.util.List<org.jpmxcfs.materializer.history.OverwrittenChange> by(org.jpmxcfs.materializer.tree.Tree)
meth public static org.jpmxcfs.materializer.history.OverwrittenChange$Found in(org.jpmxcfs.materializer.history.Timeline,org.jpmxcfs.materializer.history.ProgressListener) throws java.io.IOException
supr java.lang.Record
hfds changed,path
hcls Search

CLSS public final static org.jpmxcfs.materializer.history.OverwrittenChange$Found
 outer org.jpmxcfs.materializer.history.OverwrittenChange
cons public init(java.util.List<org.jpmxcfs.materializer.history.OverwrittenChange$Logged>,org.jpmxcfs.materializer.history.NodeNames)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<org.jpmxcfs.materializer.history.OverwrittenChange$Logged> changes()
meth public org.jpmxcfs.materializer.history.NodeNames nodes()
supr java.lang.Record
hfds changes,nodes

CLSS public final static org.jpmxcfs.materializer.history.OverwrittenChange$Logged
 outer org.jpmxcfs.materializer.history.OverwrittenChange
cons public init(long,long,int,org.jpmxcfs.materializer.history.OverwrittenChange)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int leader()
meth public long index()
meth public long timeMillis()
meth public org.jpmxcfs.materializer.history.OverwrittenChange change()
supr java.lang.Record
hfds change,index,leader,timeMillis

CLSS public final org.jpmxcfs.materializer.history.PastFiles
cons public init(org.jpmxcfs.materializer.history.Timeline,org.jpmxcfs.materializer.history.ProgressListener)
meth public java.util.Optional<org.jpmxcfs.materializer.history.PathVersion> at(java.lang.String,long) throws java.io.IOException
meth public java.util.Optional<org.jpmxcfs.materializer.history.PathVersion> underAnyName(java.lang.String,long) throws java.io.IOException
supr java.lang.Object
hfds contents,progress,timeline

CLSS public final org.jpmxcfs.materializer.history.PathChange
cons public init(long,long,int,long,org.jpmxcfs.log.model.Author,org.jpmxcfs.materializer.history.PathChange$Kind,java.lang.String,java.lang.String,boolean,int,int,org.jpmxcfs.materializer.history.TransferSummary)
fld public final static int ABSENT = -1
innr public final static !enum Kind
meth public boolean replaces()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int origin()
meth public int sizeAfter()
meth public int sizeBefore()
meth public java.lang.String path()
meth public java.lang.String place()
meth public java.lang.String target()
meth public long firstIndex()
meth public long index()
meth public long timeMillis()
meth public org.jpmxcfs.log.model.Author by()
meth public org.jpmxcfs.materializer.history.PathChange$Kind kind()
meth public org.jpmxcfs.materializer.history.TransferSummary takeover()
supr java.lang.Record
hfds by,firstIndex,index,kind,origin,path,replaces,sizeAfter,sizeBefore,takeover,target,timeMillis

CLSS public final static !enum org.jpmxcfs.materializer.history.PathChange$Kind
 outer org.jpmxcfs.materializer.history.PathChange
fld public final static org.jpmxcfs.materializer.history.PathChange$Kind CREATE
fld public final static org.jpmxcfs.materializer.history.PathChange$Kind DELETE
fld public final static org.jpmxcfs.materializer.history.PathChange$Kind MAKE_DIRECTORY
fld public final static org.jpmxcfs.materializer.history.PathChange$Kind RENAME
fld public final static org.jpmxcfs.materializer.history.PathChange$Kind SET_MTIME
fld public final static org.jpmxcfs.materializer.history.PathChange$Kind TAKEOVER
fld public final static org.jpmxcfs.materializer.history.PathChange$Kind TRUNCATE
fld public final static org.jpmxcfs.materializer.history.PathChange$Kind UNLOCK
fld public final static org.jpmxcfs.materializer.history.PathChange$Kind WRITE
intf org.jpmxcfs.log.model.Coded
meth public int code()
meth public java.lang.String word()
meth public static org.jpmxcfs.materializer.history.PathChange$Kind valueOf(java.lang.String)
meth public static org.jpmxcfs.materializer.history.PathChange$Kind[] values()
supr java.lang.Enum<org.jpmxcfs.materializer.history.PathChange$Kind>
hfds BY_MUTATION,code,mutation,word

CLSS public final org.jpmxcfs.materializer.history.PathVersion
cons public init(java.lang.String,java.util.Optional<byte[]>)
meth public boolean isDirectory()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String path()
meth public java.util.Optional<byte[]> content()
supr java.lang.Record
hfds content,path

CLSS public abstract interface org.jpmxcfs.materializer.history.ProgressListener
 anno 0 java.lang.FunctionalInterface()
fld public final static org.jpmxcfs.materializer.history.ProgressListener NONE
meth public abstract void advance(long,long)
meth public void waitFor(java.util.function.Supplier<java.lang.String>)

CLSS public final org.jpmxcfs.materializer.history.Replayer
intf java.lang.AutoCloseable
meth public org.jpmxcfs.log.model.Entry next() throws java.io.IOException
meth public org.jpmxcfs.log.model.Outcome apply(org.jpmxcfs.log.model.Entry) throws java.io.IOException
meth public org.jpmxcfs.materializer.history.PathChange change(org.jpmxcfs.log.model.Entry) throws java.io.IOException
meth public org.jpmxcfs.materializer.tree.Tree tree()
meth public static java.util.List<java.lang.String> pathsOf(org.jpmxcfs.log.model.Entry,org.jpmxcfs.materializer.tree.Tree)
meth public void close()
meth public void handOver() throws java.io.IOException
meth public void to(long,org.jpmxcfs.materializer.history.ProgressListener) throws java.io.IOException
supr java.lang.Object
hfds PENDING_BYTES_MAX,isDirectoryChanged,reader,sink,tree
hcls Sink

CLSS public final org.jpmxcfs.materializer.history.Selection
cons public init(java.util.function.Predicate<org.jpmxcfs.log.model.Author>,java.util.function.Predicate<java.lang.String>)
fld public final static org.jpmxcfs.materializer.history.Selection ALL
meth public boolean includes(org.jpmxcfs.materializer.history.PathChange)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.function.Predicate<java.lang.String> path()
meth public java.util.function.Predicate<org.jpmxcfs.log.model.Author> by()
supr java.lang.Record
hfds by,path

CLSS public final org.jpmxcfs.materializer.history.Timeline
intf java.lang.AutoCloseable
meth public boolean isNearNow()
meth public long baseIndex()
meth public long indexAt(long) throws java.io.IOException
meth public long lastIndex()
meth public long writeTo(java.nio.file.Path,long,java.util.UUID,org.jpmxcfs.materializer.history.ProgressListener) throws java.io.IOException
meth public org.jpmxcfs.log.JournalReader entries() throws java.io.IOException
meth public org.jpmxcfs.materializer.history.LiveHistory history(org.jpmxcfs.materializer.history.ProgressListener) throws java.io.IOException
meth public org.jpmxcfs.materializer.history.Replayer at(long,org.jpmxcfs.materializer.history.ProgressListener) throws java.io.IOException
meth public org.jpmxcfs.materializer.history.Replayer loadedAt(long,java.nio.file.Path,java.util.UUID) throws java.io.IOException
meth public org.jpmxcfs.materializer.history.Replayer replayer() throws java.io.IOException
meth public static org.jpmxcfs.materializer.history.Timeline open(org.jpmxcfs.log.EntrySource,java.util.UUID,java.nio.file.Path,java.nio.file.Path) throws java.io.IOException
meth public void close() throws org.jpmxcfs.materializer.sqlite.StoreException
meth public void endAt(long)
meth public void requireHeld(long) throws org.jpmxcfs.log.util.UserException
supr java.lang.Object
hfds NEAR_ENTRIES,base,baseIndex,entries,history,historyIndex,lastIndex,times

CLSS public final org.jpmxcfs.materializer.history.TransferSummary
cons public init(org.jpmxcfs.log.model.Transfer$Begun,int,int,java.util.Map<java.lang.String,org.jpmxcfs.materializer.history.TransferSummary$Sizes>)
innr public final static Sizes
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int put()
meth public int removed()
meth public java.lang.String cause(org.jpmxcfs.materializer.history.NodeNames)
meth public java.lang.String text(org.jpmxcfs.materializer.history.NodeNames)
meth public java.util.List<java.lang.String> configurationPaths()
meth public java.util.Map<java.lang.String,org.jpmxcfs.materializer.history.TransferSummary$Sizes> sizes()
meth public org.jpmxcfs.log.model.Transfer$Begun begun()
supr java.lang.Record
hfds begun,put,removed,sizes

CLSS public final static org.jpmxcfs.materializer.history.TransferSummary$Sizes
 outer org.jpmxcfs.materializer.history.TransferSummary
cons public init(int,int)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int after()
meth public int before()
supr java.lang.Record
hfds after,before

CLSS abstract interface org.jpmxcfs.materializer.history.package-info

CLSS abstract interface org.jpmxcfs.materializer.package-info

CLSS public final org.jpmxcfs.materializer.sqlite.Backups
fld public final static java.lang.String SCRATCH = ".rebuilding"
meth public static boolean canReplace(java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public static java.lang.String importCommand(java.nio.file.Path,java.nio.file.Path)
meth public static java.util.Optional<java.nio.file.Path> exchange(java.nio.file.Path,java.nio.file.Path,java.time.Instant) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public static java.util.Optional<java.nio.file.Path> importFrom(java.nio.file.Path,java.nio.file.Path,boolean,java.time.Instant) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public static java.util.Optional<java.nio.file.Path> setAside(java.nio.file.Path,java.time.Instant) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public static void copyWhole(java.nio.file.Path,java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public static void discard(java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public static void exportTo(java.nio.file.Path,java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public static void replace(java.nio.file.Path,java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
supr java.lang.Object
hfds BACKUP_PAGE_BYTES,COPY_ROWS

CLSS public final org.jpmxcfs.materializer.sqlite.CommitReader
cons public init(java.nio.file.Path)
innr public final static Commit
intf java.lang.AutoCloseable
meth public boolean wasInterrupted()
meth public org.jpmxcfs.materializer.sqlite.CommitReader$Commit next() throws java.io.IOException
meth public void close() throws java.io.IOException
meth public void findLog() throws java.io.IOException
supr java.lang.Object
hfds AUTO_VACUUM_OFFSET,DIRECTORY,FIRST_FREE_PAGE,FRAME_HEADER_BYTES,FRAME_SALT_OFFSET,FRAME_SIZE_OFFSET,FRAME_SUM_OFFSET,HEADER_BYTES,INTERIOR,LEAF,MAGIC,MAP_ENTRY_BYTES,PAGE_BYTES_MAX,PAGE_BYTES_MIN,PAGE_SIZE_OFFSET,SALT_OFFSET,SUM_OFFSET,database,hasHeader,hasPageMaps,identity,isBigEndian,isInterrupted,known,log,logFile,named,offset,pageBytes,salt,sum,used
hcls Cell,Named,TablePage

CLSS public final static org.jpmxcfs.materializer.sqlite.CommitReader$Commit
 outer org.jpmxcfs.materializer.sqlite.CommitReader
meth public java.util.Set<java.lang.Long> inodes()
meth public java.util.Set<java.lang.Long> removed()
meth public long version(long)
meth public org.jpmxcfs.log.model.Transfer$Row row(long)
supr java.lang.Object
hfds cells,pages,removed

CLSS public final org.jpmxcfs.materializer.sqlite.ContentRemoval
meth public static boolean run(java.nio.file.Path,java.util.Map<java.lang.Long,java.util.Set<java.lang.Long>>) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public static boolean run(java.nio.file.Path,java.util.Map<java.lang.Long,java.util.Set<java.lang.Long>>,java.util.function.UnaryOperator<org.jpmxcfs.materializer.views.LogLine>) throws org.jpmxcfs.materializer.sqlite.StoreException
supr java.lang.Object
hfds SUFFIX

CLSS public final org.jpmxcfs.materializer.sqlite.DatabaseCheck
cons public init()
meth public static java.util.List<org.jpmxcfs.materializer.sqlite.Finding> check(java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
supr java.lang.Object
hfds FINDINGS_MAX,NOTHING,SELECT_DEFINITIONS,SELECT_WRONG_TYPES,findings

CLSS public final org.jpmxcfs.materializer.sqlite.DatabaseOrigin
cons public init(org.jpmxcfs.materializer.sqlite.DatabaseOrigin$Kind,org.jpmxcfs.materializer.sqlite.DatabasePosition)
innr public final static !enum Kind
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public org.jpmxcfs.materializer.sqlite.DatabaseOrigin$Kind kind()
meth public org.jpmxcfs.materializer.sqlite.DatabasePosition position()
meth public static org.jpmxcfs.materializer.sqlite.DatabaseOrigin of(java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public static org.jpmxcfs.materializer.sqlite.DatabaseOrigin requireIntact(java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
supr java.lang.Record
hfds DELETED,kind,position

CLSS public final static !enum org.jpmxcfs.materializer.sqlite.DatabaseOrigin$Kind
 outer org.jpmxcfs.materializer.sqlite.DatabaseOrigin
fld public final static org.jpmxcfs.materializer.sqlite.DatabaseOrigin$Kind BAD_ROWS
fld public final static org.jpmxcfs.materializer.sqlite.DatabaseOrigin$Kind EDITED
fld public final static org.jpmxcfs.materializer.sqlite.DatabaseOrigin$Kind FOREIGN
fld public final static org.jpmxcfs.materializer.sqlite.DatabaseOrigin$Kind MISSING
fld public final static org.jpmxcfs.materializer.sqlite.DatabaseOrigin$Kind NEWER
fld public final static org.jpmxcfs.materializer.sqlite.DatabaseOrigin$Kind OURS
fld public final static org.jpmxcfs.materializer.sqlite.DatabaseOrigin$Kind PMXCFS
fld public final static org.jpmxcfs.materializer.sqlite.DatabaseOrigin$Kind UNREADABLE
meth public static org.jpmxcfs.materializer.sqlite.DatabaseOrigin$Kind valueOf(java.lang.String)
meth public static org.jpmxcfs.materializer.sqlite.DatabaseOrigin$Kind[] values()
supr java.lang.Enum<org.jpmxcfs.materializer.sqlite.DatabaseOrigin$Kind>

CLSS public final org.jpmxcfs.materializer.sqlite.DatabasePosition
cons public init(java.util.Optional<java.util.UUID>,long,long,long)
fld public final static org.jpmxcfs.materializer.sqlite.DatabasePosition NONE
meth public boolean follows(java.util.UUID)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.Optional<java.util.UUID> journalId()
meth public long appliedIndex()
meth public long checksum()
meth public long treeVersion()
meth public static java.util.Optional<org.jpmxcfs.materializer.sqlite.DatabasePosition> of(java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public static long changedAtSeconds(java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public static long indexOf(java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
supr java.lang.Record
hfds SELECT,UPDATE,appliedIndex,checksum,journalId,treeVersion

CLSS public final org.jpmxcfs.materializer.sqlite.DatabaseReader
intf java.lang.AutoCloseable
intf org.jpmxcfs.materializer.tree.ContentSource
meth public byte[] read(long)
meth public java.util.List<org.jpmxcfs.materializer.sqlite.Finding> load(org.jpmxcfs.materializer.tree.TreeLoader) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public org.jpmxcfs.materializer.sqlite.DatabasePosition position() throws org.jpmxcfs.materializer.sqlite.StoreException
meth public org.jpmxcfs.materializer.tree.Tree loadEdited(java.util.List<java.lang.String>) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public static org.jpmxcfs.materializer.sqlite.DatabaseReader open(java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public static org.jpmxcfs.materializer.sqlite.DatabaseReader openEdited(java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public static org.jpmxcfs.materializer.sqlite.DatabaseReader openFrozen(java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public void close() throws org.jpmxcfs.materializer.sqlite.StoreException
meth public void copyTo(java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public void pin() throws org.jpmxcfs.materializer.sqlite.StoreException
supr java.lang.Object
hfds EMPTY,connection,file,isEdited,selectContent,sum
hcls Opening

CLSS public final org.jpmxcfs.materializer.sqlite.DatabaseRepair
cons public init(org.jpmxcfs.materializer.sqlite.DatabaseRepair$Source,java.time.InstantSource)
innr public abstract interface static Owner
innr public abstract interface static Source
meth public java.util.Optional<java.lang.String> last()
meth public void onFailure(java.lang.Runnable)
meth public void setOwner(org.jpmxcfs.materializer.sqlite.DatabaseRepair$Owner)
supr java.lang.Object
hfds LOG,REWRITTEN,clock,failedIndex,failureListener,last,owner,source
hcls Exchange

CLSS public abstract interface static org.jpmxcfs.materializer.sqlite.DatabaseRepair$Owner
 outer org.jpmxcfs.materializer.sqlite.DatabaseRepair
 anno 0 java.lang.FunctionalInterface()
meth public abstract void require() throws java.io.IOException

CLSS public abstract interface static org.jpmxcfs.materializer.sqlite.DatabaseRepair$Source
 outer org.jpmxcfs.materializer.sqlite.DatabaseRepair
 anno 0 java.lang.FunctionalInterface()
meth public abstract void write(java.nio.file.Path,long) throws java.io.IOException

CLSS public final org.jpmxcfs.materializer.sqlite.DerivedDatabase
innr public abstract interface static RowReader
innr public final Row
intf java.lang.AutoCloseable
meth public !varargs <%0 extends java.lang.Object> java.util.List<{%%0}> list(java.lang.String,org.jpmxcfs.materializer.sqlite.DerivedDatabase$RowReader<{%%0}>,java.lang.Object[]) throws java.io.IOException
meth public !varargs <%0 extends java.lang.Object> java.util.Optional<{%%0}> first(java.lang.String,org.jpmxcfs.materializer.sqlite.DerivedDatabase$RowReader<{%%0}>,java.lang.Object[]) throws java.io.IOException
meth public !varargs long number(java.lang.String,java.lang.Object[]) throws java.io.IOException
meth public !varargs void run(java.lang.String,java.lang.Object[]) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public !varargs void visit(java.lang.String,org.jpmxcfs.materializer.sqlite.DerivedDatabase$RowReader<java.lang.Boolean>,java.lang.Object[]) throws java.io.IOException
meth public boolean isDamaged()
meth public boolean isInPlace()
meth public static org.jpmxcfs.materializer.sqlite.DerivedDatabase toRead(java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public static org.jpmxcfs.materializer.sqlite.DerivedDatabase toWrite(java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public static void delete(java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public static void discard(java.nio.file.Path) throws java.io.IOException
meth public void begin() throws org.jpmxcfs.materializer.sqlite.StoreException
meth public void close()
meth public void commit() throws org.jpmxcfs.materializer.sqlite.StoreException
meth public void discard() throws org.jpmxcfs.materializer.sqlite.StoreException
meth public void limitGrowth(long) throws java.io.IOException
meth public void runOnce(java.lang.String) throws org.jpmxcfs.materializer.sqlite.StoreException
supr java.lang.Object
hfds CHECKPOINT_PAGES,WRITER_CACHE_KIB,connection,file,identity,isDamaged,statements
hcls Call

CLSS public final org.jpmxcfs.materializer.sqlite.DerivedDatabase$Row
 outer org.jpmxcfs.materializer.sqlite.DerivedDatabase
meth public boolean flag(int) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public java.lang.String text(int) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public long number(int) throws org.jpmxcfs.materializer.sqlite.StoreException
supr java.lang.Object
hfds result

CLSS public abstract interface static org.jpmxcfs.materializer.sqlite.DerivedDatabase$RowReader<%0 extends java.lang.Object>
 outer org.jpmxcfs.materializer.sqlite.DerivedDatabase
 anno 0 java.lang.FunctionalInterface()
meth public abstract {org.jpmxcfs.materializer.sqlite.DerivedDatabase$RowReader%0} read(org.jpmxcfs.materializer.sqlite.DerivedDatabase$Row) throws java.io.IOException

CLSS public final org.jpmxcfs.materializer.sqlite.Finding
cons public init(org.jpmxcfs.materializer.sqlite.Finding$Severity,java.lang.String)
innr public final static !enum Severity
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String text()
meth public org.jpmxcfs.materializer.sqlite.Finding$Severity severity()
supr java.lang.Record
hfds severity,text

CLSS public final static !enum org.jpmxcfs.materializer.sqlite.Finding$Severity
 outer org.jpmxcfs.materializer.sqlite.Finding
fld public final static org.jpmxcfs.materializer.sqlite.Finding$Severity DAMAGE
fld public final static org.jpmxcfs.materializer.sqlite.Finding$Severity WARNING
meth public static org.jpmxcfs.materializer.sqlite.Finding$Severity valueOf(java.lang.String)
meth public static org.jpmxcfs.materializer.sqlite.Finding$Severity[] values()
supr java.lang.Enum<org.jpmxcfs.materializer.sqlite.Finding$Severity>

CLSS public final org.jpmxcfs.materializer.sqlite.GuardedQuery
cons public init(org.jpmxcfs.materializer.sqlite.DerivedDatabase)
innr public abstract interface static Rows
meth public void define(java.lang.String,int,java.util.function.Function<java.util.List<java.lang.String>,java.util.Optional<java.lang.String>>) throws java.io.IOException
meth public void run(java.lang.String,java.time.Duration,org.jpmxcfs.materializer.sqlite.GuardedQuery$Rows) throws java.io.IOException
supr java.lang.Object
hfds ROW_MIB_MAX,STEPS_BETWEEN_LOOKS,connection,database

CLSS public abstract interface static org.jpmxcfs.materializer.sqlite.GuardedQuery$Rows
 outer org.jpmxcfs.materializer.sqlite.GuardedQuery
meth public abstract boolean add(java.util.List<java.util.Optional<java.lang.Object>>)
meth public abstract void begin(java.util.List<java.lang.String>)
meth public void unstoppable(org.jpmxcfs.log.util.UserException)

CLSS public final org.jpmxcfs.materializer.sqlite.LiveDatabase
meth public static void copy(java.nio.file.Path,java.nio.file.Path) throws java.io.IOException
meth public static void copyTree(java.nio.file.Path,java.nio.file.Path) throws java.io.IOException
supr java.lang.Object
hfds ATTEMPTS_MAX,LOG_HEADER_BYTES,PROCESSES

CLSS public final org.jpmxcfs.materializer.sqlite.OrphanedWal
meth public static java.util.Optional<org.jpmxcfs.materializer.sqlite.DatabasePosition> ofAnother(java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public static void discard(java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
supr java.lang.Object

CLSS public final org.jpmxcfs.materializer.sqlite.SnapshotInstallation
innr public abstract interface static Loading
meth public static <%0 extends java.lang.Object> {%%0} run(java.nio.file.Path,long,java.util.UUID,org.jpmxcfs.materializer.sqlite.SqliteStore,org.jpmxcfs.materializer.sqlite.SnapshotInstallation$Loading<{%%0}>) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public static void discardLeftovers(java.nio.file.Path)
supr java.lang.Object
hfds BEFORE,INCOMING,LOG

CLSS public abstract interface static org.jpmxcfs.materializer.sqlite.SnapshotInstallation$Loading<%0 extends java.lang.Object>
 outer org.jpmxcfs.materializer.sqlite.SnapshotInstallation
 anno 0 java.lang.FunctionalInterface()
meth public abstract {org.jpmxcfs.materializer.sqlite.SnapshotInstallation$Loading%0} load(org.jpmxcfs.materializer.sqlite.SqliteStore) throws java.io.IOException

CLSS public final org.jpmxcfs.materializer.sqlite.SqlDump
meth public static void restore(java.nio.file.Path,java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
supr java.lang.Object
hfds ROW

CLSS public final org.jpmxcfs.materializer.sqlite.SqliteStore
fld public final static long UNTOUCHED_VERSION = 1
intf java.lang.AutoCloseable
intf org.jpmxcfs.materializer.tree.ContentSource
meth public boolean isCheckpointed()
meth public boolean isInPlace()
meth public byte[] read(long)
meth public java.nio.file.Path file()
meth public long sync() throws java.io.IOException
meth public long writtenBytes()
meth public org.jpmxcfs.materializer.sqlite.DatabasePosition position()
meth public org.jpmxcfs.materializer.sqlite.DatabaseReader reader() throws org.jpmxcfs.materializer.sqlite.StoreException
meth public static org.jpmxcfs.materializer.sqlite.SqliteStore open(java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public void checkpoint() throws org.jpmxcfs.materializer.sqlite.StoreException
meth public void clearJournal() throws org.jpmxcfs.materializer.sqlite.StoreException
meth public void close() throws org.jpmxcfs.materializer.sqlite.StoreException
meth public void closeReplaced()
meth public void eraseRemnants() throws org.jpmxcfs.materializer.sqlite.StoreException
meth public void flush(org.jpmxcfs.materializer.tree.Changes) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public void load(org.jpmxcfs.materializer.tree.TreeLoader) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public void repairIfTouched() throws org.jpmxcfs.materializer.sqlite.StoreException
meth public void repairWith(org.jpmxcfs.materializer.sqlite.DatabaseRepair)
meth public void requireContinuation(java.util.UUID,long,long) throws org.jpmxcfs.materializer.sqlite.StoreException
meth public void setJournal(java.util.UUID) throws org.jpmxcfs.materializer.sqlite.StoreException
supr java.lang.Object
hfds COPY_TRIES,LOG,awaitsSpace,closed,contents,file,frozen,isCheckpointed,ownReader,repair,state,writeDetector,writer,writtenBytes
hcls Writing

CLSS public final org.jpmxcfs.materializer.sqlite.StoreException
cons public init(org.jpmxcfs.materializer.sqlite.StoreException$Reason,java.lang.String)
cons public init(org.jpmxcfs.materializer.sqlite.StoreException$Reason,java.lang.String,java.lang.String,java.lang.Throwable)
cons public init(org.jpmxcfs.materializer.sqlite.StoreException$Reason,java.lang.String,java.lang.Throwable)
innr public final static !enum Reason
meth public java.lang.String fault()
meth public org.jpmxcfs.materializer.sqlite.StoreException withoutImport(java.lang.String)
meth public org.jpmxcfs.materializer.sqlite.StoreException$Reason reason()
supr java.io.IOException
hfds PRIMARY_CODE_MASK,fault,reason,serialVersionUID

CLSS public final static !enum org.jpmxcfs.materializer.sqlite.StoreException$Reason
 outer org.jpmxcfs.materializer.sqlite.StoreException
fld public final static org.jpmxcfs.materializer.sqlite.StoreException$Reason BUSY
fld public final static org.jpmxcfs.materializer.sqlite.StoreException$Reason CHANGED
fld public final static org.jpmxcfs.materializer.sqlite.StoreException$Reason DAMAGED
fld public final static org.jpmxcfs.materializer.sqlite.StoreException$Reason FAILED
fld public final static org.jpmxcfs.materializer.sqlite.StoreException$Reason FOREIGN
fld public final static org.jpmxcfs.materializer.sqlite.StoreException$Reason FULL
fld public final static org.jpmxcfs.materializer.sqlite.StoreException$Reason MISMATCH
fld public final static org.jpmxcfs.materializer.sqlite.StoreException$Reason NEWER
meth public static org.jpmxcfs.materializer.sqlite.StoreException$Reason valueOf(java.lang.String)
meth public static org.jpmxcfs.materializer.sqlite.StoreException$Reason[] values()
supr java.lang.Enum<org.jpmxcfs.materializer.sqlite.StoreException$Reason>

CLSS public final org.jpmxcfs.materializer.sqlite.StoredLog
meth public static java.util.List<org.jpmxcfs.materializer.views.LogLine> after(long,java.nio.file.Path) throws org.jpmxcfs.materializer.sqlite.StoreException
supr java.lang.Object
hfds SELECT

CLSS abstract interface org.jpmxcfs.materializer.sqlite.package-info

CLSS public final org.jpmxcfs.materializer.tree.Attributes
cons public init(long,long,long,int,long,org.jpmxcfs.materializer.tree.NodeType,java.lang.String,int)
meth public boolean isDirectory()
meth public byte[] toBytes()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int size()
meth public int writer()
meth public java.lang.String name()
meth public long inode()
meth public long mtime()
meth public long parent()
meth public long version()
meth public org.jpmxcfs.materializer.tree.NodeType type()
supr java.lang.Record
hfds FIXED_BYTES,inode,mtime,name,parent,size,type,version,writer

CLSS public abstract interface org.jpmxcfs.materializer.tree.ByteSink
 anno 0 java.lang.FunctionalInterface()
meth public abstract void put(byte[],int,int)

CLSS public final org.jpmxcfs.materializer.tree.Changes
cons public init(org.jpmxcfs.materializer.tree.Attributes,long,long,java.util.List<org.jpmxcfs.materializer.tree.Changes$Row>,java.util.List<java.lang.Long>,java.util.List<org.jpmxcfs.materializer.views.LogLine>,long,java.util.List<org.jpmxcfs.materializer.tree.RequestLedger$Row>,long)
innr public final static Row
meth public boolean isEmpty()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<java.lang.Long> deleted()
meth public java.util.List<org.jpmxcfs.materializer.tree.Changes$Row> rows()
meth public java.util.List<org.jpmxcfs.materializer.tree.RequestLedger$Row> ledger()
meth public java.util.List<org.jpmxcfs.materializer.views.LogLine> logLines()
meth public long appliedIndex()
meth public long bytes()
meth public long checksum()
meth public long logDroppedThrough()
meth public org.jpmxcfs.materializer.tree.Attributes root()
supr java.lang.Record
hfds appliedIndex,bytes,checksum,deleted,ledger,logDroppedThrough,logLines,root,rows

CLSS public final static org.jpmxcfs.materializer.tree.Changes$Row
 outer org.jpmxcfs.materializer.tree.Changes
cons public init(org.jpmxcfs.materializer.tree.Attributes,org.jpmxcfs.materializer.tree.Content)
meth public boolean isContentUnchanged()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public org.jpmxcfs.materializer.tree.Attributes attributes()
meth public org.jpmxcfs.materializer.tree.Content content()
supr java.lang.Record
hfds attributes,content

CLSS public final org.jpmxcfs.materializer.tree.Content
meth public boolean isNeverWritten()
meth public byte[] toBytes()
meth public int forRange(long,int,org.jpmxcfs.materializer.tree.ByteSink)
meth public int size()
meth public static org.jpmxcfs.materializer.tree.Content of(byte[])
supr java.lang.Object
hfds EMPTY,NEVER_WRITTEN,buffer,size

CLSS public abstract interface org.jpmxcfs.materializer.tree.ContentSource
meth public abstract byte[] read(long)

CLSS public final org.jpmxcfs.materializer.tree.LockTable
cons public init(java.util.function.LongSupplier)
fld public final static long LIFETIME_NANOS = 120000000000
meth public int size()
meth public java.util.Optional<byte[]> expired(org.jpmxcfs.materializer.tree.Attributes)
meth public static byte[] checksum(org.jpmxcfs.materializer.tree.Attributes)
meth public void reset()
supr java.lang.Object
hfds byInode,nanoClock
hcls Sighting

CLSS public final !enum org.jpmxcfs.materializer.tree.NodeType
fld public final static org.jpmxcfs.materializer.tree.NodeType DIRECTORY
fld public final static org.jpmxcfs.materializer.tree.NodeType FILE
meth public int code()
meth public static org.jpmxcfs.materializer.tree.NodeType ofCode(int)
meth public static org.jpmxcfs.materializer.tree.NodeType valueOf(java.lang.String)
meth public static org.jpmxcfs.materializer.tree.NodeType[] values()
supr java.lang.Enum<org.jpmxcfs.materializer.tree.NodeType>
hfds code

CLSS public final org.jpmxcfs.materializer.tree.OpenTransfer
meth public java.util.Map<java.lang.Long,org.jpmxcfs.log.model.Transfer$Row> rows()
meth public java.util.Set<java.lang.Long> dropped()
meth public long partedVersion()
meth public org.jpmxcfs.log.model.Transfer$Begun begun()
supr java.lang.Object
hfds begun,dropped,partedVersion,rows

CLSS public final org.jpmxcfs.materializer.tree.RequestLedger
innr public final static Row
meth public boolean isDone(int,long)
meth public java.util.List<org.jpmxcfs.materializer.tree.RequestLedger$Row> rows()
meth public java.util.Set<java.lang.Integer> origins()
meth public long newestRequestId(int)
supr java.lang.Object
hfds COMES_LATE,DONE,REPLY_BYTES,REQUESTS_MAX,byOrigin,changed
hcls Replies

CLSS public final static org.jpmxcfs.materializer.tree.RequestLedger$Row
 outer org.jpmxcfs.materializer.tree.RequestLedger
cons public init(int,byte[])
meth public boolean equals(java.lang.Object)
meth public byte[] replies()
meth public final java.lang.String toString()
meth public int hashCode()
meth public int origin()
supr java.lang.Record
hfds origin,replies

CLSS public final org.jpmxcfs.materializer.tree.StateCut
cons public init(org.jpmxcfs.materializer.tree.Tree,org.jpmxcfs.materializer.tree.ContentSource,java.lang.Runnable)
innr public final static Node
intf java.lang.AutoCloseable
meth public byte[] digest()
meth public byte[] digest(java.util.Set<java.lang.Long>)
meth public java.util.Iterator<org.jpmxcfs.materializer.tree.StateCut$Node> nodes(java.util.Set<java.lang.Long>)
meth public long index()
meth public static byte[] digestOf(org.jpmxcfs.materializer.tree.Tree)
meth public void close()
supr java.lang.Object
hfds index,nodes,release,source

CLSS public final static org.jpmxcfs.materializer.tree.StateCut$Node
 outer org.jpmxcfs.materializer.tree.StateCut
cons public init(org.jpmxcfs.materializer.tree.Attributes,org.jpmxcfs.materializer.tree.Content)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public org.jpmxcfs.materializer.tree.Attributes attributes()
meth public org.jpmxcfs.materializer.tree.Content content()
supr java.lang.Record
hfds attributes,content

CLSS public final org.jpmxcfs.materializer.tree.Tree
fld public final static java.lang.String SEAL = "priv/jpmxcfs/switchover-decided"
fld public final static long CACHE_BYTES_DEFAULT = 33554432
fld public final static long UNKNOWN_CHECKSUM = -1
meth public boolean isEvicted(long)
meth public boolean isSealed()
meth public int nodeCount()
meth public java.lang.String pathOf(long)
meth public java.lang.String pathOf(org.jpmxcfs.log.model.Location)
meth public java.util.List<org.jpmxcfs.materializer.tree.Attributes> entries()
meth public java.util.List<org.jpmxcfs.materializer.tree.Attributes> list(long)
meth public long appliedIndex()
meth public long cachedBytes()
meth public long checksum()
meth public long pendingBytes()
meth public long totalBytes()
meth public long version()
meth public org.jpmxcfs.log.model.Outcome apply(org.jpmxcfs.log.model.Entry)
meth public org.jpmxcfs.log.model.Refusal whyAbsent(org.jpmxcfs.log.model.Location)
meth public org.jpmxcfs.materializer.tree.Attributes find(java.lang.String)
meth public org.jpmxcfs.materializer.tree.Attributes find(org.jpmxcfs.log.model.Location)
meth public org.jpmxcfs.materializer.tree.Attributes get(long)
meth public org.jpmxcfs.materializer.tree.Attributes root()
meth public org.jpmxcfs.materializer.tree.Changes drainChanges()
meth public org.jpmxcfs.materializer.tree.Content content(long)
meth public org.jpmxcfs.materializer.tree.Content content(org.jpmxcfs.log.model.Location)
meth public org.jpmxcfs.materializer.tree.Content contentOnce(long)
meth public org.jpmxcfs.materializer.tree.Content guestConfig(long)
meth public org.jpmxcfs.materializer.tree.LockTable locks()
meth public org.jpmxcfs.materializer.tree.OpenTransfer openTransfer()
meth public org.jpmxcfs.materializer.tree.RequestLedger ledger()
meth public org.jpmxcfs.materializer.tree.TreeListeners listeners()
meth public org.jpmxcfs.materializer.tree.WatchedFiles watchedFiles()
meth public org.jpmxcfs.materializer.views.ClusterLog clusterLog()
meth public org.jpmxcfs.materializer.views.Guests guests()
meth public void editLog(java.util.function.UnaryOperator<org.jpmxcfs.materializer.views.LogLine>)
meth public void flushed(org.jpmxcfs.materializer.tree.Changes)
meth public void reportDisplacedBy(org.jpmxcfs.materializer.tree.Tree)
supr java.lang.Object
hfds NO_FILE,appliedIndex,applier,checksum,contents,isSealed,ledger,listeners,nodes,pending,publishedChecksum,settledChecksum,settledIndex,views

CLSS public final org.jpmxcfs.materializer.tree.TreeDifference
innr public abstract interface static PartSink
meth public <%0 extends java.lang.Exception> void forEachPart(org.jpmxcfs.log.model.Transfer$Begun,org.jpmxcfs.materializer.tree.TreeDifference$PartSink<{%%0}>) throws {%%0}
meth public boolean isEmpty()
meth public int addedCount()
meth public int changedCount()
meth public int removedCount()
meth public static org.jpmxcfs.materializer.tree.TreeDifference of(org.jpmxcfs.materializer.tree.Tree,org.jpmxcfs.materializer.tree.Tree)
supr java.lang.Object
hfds NOTHING,addedCount,dropped,from,put,to

CLSS public abstract interface static org.jpmxcfs.materializer.tree.TreeDifference$PartSink<%0 extends java.lang.Exception>
 outer org.jpmxcfs.materializer.tree.TreeDifference
 anno 0 java.lang.FunctionalInterface()
meth public abstract void accept(org.jpmxcfs.log.model.Transfer) throws {org.jpmxcfs.materializer.tree.TreeDifference$PartSink%0}

CLSS public final org.jpmxcfs.materializer.tree.TreeDigest
meth public static byte[] of(org.jpmxcfs.materializer.tree.Tree)
supr java.lang.Object
hfds ENTRY_BYTES,HEAD_BYTES
hcls NodeDigest

CLSS public abstract interface org.jpmxcfs.materializer.tree.TreeListener
meth public void changed(org.jpmxcfs.materializer.tree.Attributes)
meth public void displaced(org.jpmxcfs.materializer.tree.Attributes,java.util.function.Supplier<org.jpmxcfs.materializer.tree.Content>)
meth public void named(org.jpmxcfs.materializer.tree.Attributes)
meth public void removed(org.jpmxcfs.materializer.tree.Attributes,java.util.function.Supplier<org.jpmxcfs.materializer.tree.Content>)
meth public void replaced()
meth public void unnamed(org.jpmxcfs.materializer.tree.Attributes)

CLSS public final org.jpmxcfs.materializer.tree.TreeListeners
meth public void add(org.jpmxcfs.materializer.tree.TreeListener)
meth public void forEach(java.util.function.Consumer<org.jpmxcfs.materializer.tree.TreeListener>)
meth public void remove(org.jpmxcfs.materializer.tree.TreeListener)
supr java.lang.Object
hfds LOG,all

CLSS public final org.jpmxcfs.materializer.tree.TreeLoader
cons public init()
meth public java.util.List<java.lang.String> warnings()
meth public org.jpmxcfs.materializer.tree.Tree load(org.jpmxcfs.materializer.tree.ContentSource,org.jpmxcfs.materializer.tree.LockTable,long)
meth public org.jpmxcfs.materializer.tree.TreeLoader applied(long,long)
meth public org.jpmxcfs.materializer.tree.TreeLoader inPlaceOf(org.jpmxcfs.materializer.tree.Tree)
meth public org.jpmxcfs.materializer.tree.TreeLoader ledger(org.jpmxcfs.materializer.tree.RequestLedger$Row)
meth public org.jpmxcfs.materializer.tree.TreeLoader logLine(org.jpmxcfs.materializer.views.LogLine)
meth public org.jpmxcfs.materializer.tree.TreeLoader root(long,int,long)
meth public org.jpmxcfs.materializer.tree.TreeLoader row(org.jpmxcfs.materializer.tree.Attributes)
supr java.lang.Object
hfds FIRST_VERSION,WARNINGS_MAX,appliedIndex,checksum,earlierLocks,guests,ledger,listeners,logLines,root,rows,warnings,watchedFiles

CLSS public final org.jpmxcfs.materializer.tree.WatchedFiles
meth public java.util.Map<java.lang.String,java.lang.Long> counts()
meth public long version()
meth public static java.util.List<java.lang.String> paths()
supr java.lang.Object
hfds PATHS,changes,version

CLSS abstract interface org.jpmxcfs.materializer.tree.package-info

CLSS public final org.jpmxcfs.materializer.views.ClusterLog
cons public init()
fld public final static int LINES_MAX = 1024
meth public java.util.List<org.jpmxcfs.materializer.views.LogLine> edit(java.util.function.UnaryOperator<org.jpmxcfs.materializer.views.LogLine>)
meth public java.util.List<org.jpmxcfs.materializer.views.LogLine> newest(int)
meth public long droppedThrough()
meth public long lastUid()
meth public org.jpmxcfs.materializer.views.LogLine append(org.jpmxcfs.log.model.Entry,org.jpmxcfs.log.model.Mutation$LogMessage)
meth public void restore(org.jpmxcfs.materializer.views.LogLine)
supr java.lang.Object
hfds lastUid,lines

CLSS public final org.jpmxcfs.materializer.views.Guest
cons public init(org.jpmxcfs.materializer.views.GuestPath,long,long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String node()
meth public long id()
meth public long inode()
meth public long version()
meth public org.jpmxcfs.materializer.views.GuestPath path()
meth public org.jpmxcfs.materializer.views.GuestType type()
supr java.lang.Record
hfds inode,path,version

CLSS public final org.jpmxcfs.materializer.views.GuestPath
cons public init(long,java.lang.String,org.jpmxcfs.materializer.views.GuestType)
fld public final static java.lang.String NODES = "nodes/"
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public java.lang.String firewall()
meth public java.lang.String node()
meth public java.lang.String toString()
meth public long id()
meth public org.jpmxcfs.materializer.views.GuestType type()
meth public static org.jpmxcfs.materializer.views.GuestPath parse(java.lang.String)
supr java.lang.Record
hfds FORM,SUFFIX,id,node,type

CLSS public final !enum org.jpmxcfs.materializer.views.GuestType
fld public final static org.jpmxcfs.materializer.views.GuestType LXC
fld public final static org.jpmxcfs.materializer.views.GuestType OPENVZ
fld public final static org.jpmxcfs.materializer.views.GuestType QEMU
meth public java.lang.String command()
meth public java.lang.String directory()
meth public java.lang.String haType()
meth public java.lang.String label()
meth public static org.jpmxcfs.materializer.views.GuestType ofDirectory(java.lang.String)
meth public static org.jpmxcfs.materializer.views.GuestType valueOf(java.lang.String)
meth public static org.jpmxcfs.materializer.views.GuestType[] values()
supr java.lang.Enum<org.jpmxcfs.materializer.views.GuestType>
hfds command,directory,haType,label

CLSS public final org.jpmxcfs.materializer.views.Guests
cons public init(long)
meth public boolean isTaken(org.jpmxcfs.materializer.views.GuestPath)
meth public java.util.List<byte[]> lines()
meth public java.util.List<org.jpmxcfs.materializer.views.Guest> list()
meth public long version()
meth public org.jpmxcfs.materializer.views.Guest get(long)
meth public void become(org.jpmxcfs.materializer.views.Guests)
meth public void move(org.jpmxcfs.materializer.views.GuestPath,org.jpmxcfs.materializer.views.GuestPath,long)
meth public void register(org.jpmxcfs.materializer.views.GuestPath,long)
meth public void replaced(org.jpmxcfs.materializer.views.GuestPath,long)
meth public void unregister(org.jpmxcfs.materializer.views.GuestPath,long)
supr java.lang.Object
hfds BLOCK_IDS,byId,lines,rivals,version

CLSS public final org.jpmxcfs.materializer.views.LogLine
cons public init(long,long,long,int,int,java.lang.String,java.lang.String,java.lang.String,java.lang.String)
fld public final static java.util.List<java.lang.String> PRIORITIES
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int pid()
meth public int priority()
meth public java.lang.String node()
meth public java.lang.String tag()
meth public java.lang.String text()
meth public java.lang.String user()
meth public long index()
meth public long timeSeconds()
meth public long uid()
meth public org.jpmxcfs.materializer.views.LogLine withText(java.lang.String)
supr java.lang.Record
hfds index,node,pid,priority,tag,text,timeSeconds,uid,user

CLSS abstract interface org.jpmxcfs.materializer.views.package-info

CLSS public abstract interface org.jpmxcfs.transport.Authors
fld public final static org.jpmxcfs.transport.Authors NONE
meth public abstract org.jpmxcfs.log.model.Author of(int,int,java.util.function.Supplier<java.lang.String>)
meth public void announced(int,java.lang.String,java.lang.String)
meth public void locked(int,java.lang.String)
meth public void unlocked(int,java.lang.String)
meth public void versionsRead(int)
meth public void workerChanged(org.jpmxcfs.log.model.Author,org.jpmxcfs.log.model.Mutation,java.lang.String,long)

CLSS public final !enum org.jpmxcfs.transport.Durability
fld public final static org.jpmxcfs.transport.Durability ALWAYS
fld public final static org.jpmxcfs.transport.Durability BATCH
meth public static org.jpmxcfs.transport.Durability valueOf(java.lang.String)
meth public static org.jpmxcfs.transport.Durability[] values()
supr java.lang.Enum<org.jpmxcfs.transport.Durability>

CLSS public final org.jpmxcfs.transport.RareWarnings
cons public init(org.slf4j.Logger,java.util.function.LongSupplier)
meth public static java.lang.String oneLine(java.lang.String)
meth public void forget(java.lang.Object)
meth public void warn(java.lang.Object,java.lang.String)
supr java.lang.Object
hfds PAUSE_NANOS,REPEAT_NANOS,SOURCES_MAX,TEXT_LENGTH_MAX,log,nanoClock,sources
hcls Silence

CLSS public abstract interface org.jpmxcfs.transport.Sequencer
 anno 0 java.lang.FunctionalInterface()
innr public abstract interface static ChangeWatch
intf java.lang.AutoCloseable
meth public abstract org.jpmxcfs.log.model.Outcome submit(org.jpmxcfs.log.model.Mutation,org.jpmxcfs.log.model.Author)
meth public boolean acceptsChanges()
meth public boolean isBehind()
meth public boolean isQuorate()
meth public boolean isWaiting()
meth public java.util.Optional<java.lang.String> trouble()
meth public java.util.concurrent.CompletableFuture<java.util.Set<java.lang.Long>> carriedOut(java.util.Set<java.lang.Long>)
meth public org.jpmxcfs.log.model.Outcome submit(org.jpmxcfs.log.model.Mutation)
meth public org.jpmxcfs.log.model.Outcome sync()
meth public void awaitCurrent()
meth public void close()
meth public void onQuorumChange(java.lang.Runnable)
meth public void prepareStop()
meth public void watchChanges(org.jpmxcfs.transport.Sequencer$ChangeWatch)

CLSS public abstract interface static org.jpmxcfs.transport.Sequencer$ChangeWatch
 outer org.jpmxcfs.transport.Sequencer
fld public final static org.jpmxcfs.transport.Sequencer$ChangeWatch NONE
meth public java.util.function.LongConsumer submits(org.jpmxcfs.log.model.Mutation)
meth public void begins(org.jpmxcfs.log.model.Mutation)
meth public void ended(org.jpmxcfs.log.model.Outcome)

CLSS public abstract interface org.jpmxcfs.transport.StateMachine
meth public abstract org.jpmxcfs.log.model.Outcome apply(org.jpmxcfs.log.model.Entry)

CLSS public final org.jpmxcfs.transport.broadcast.NodeAddress
meth public static java.util.Optional<java.lang.String> first(java.util.List<java.lang.String>)
meth public static java.util.Optional<java.lang.String> of(java.lang.String)
supr java.lang.Object
hfds LOOPBACK

CLSS public final org.jpmxcfs.transport.broadcast.StatusEntries
cons public init(java.lang.String,java.util.function.LongSupplier)
fld public final static int KEYS_MAX = 4096
fld public final static int KEY_BYTES_MAX = 255
fld public final static int VALUE_BYTES_MAX = 32768
fld public final static java.lang.String OWN_PREFIX = "jpmxcfs-"
meth public java.lang.String samplesText()
meth public java.util.Map<java.lang.String,java.util.Map<java.lang.String,java.lang.Long>> versions()
meth public java.util.Optional<byte[]> get(java.lang.String,java.lang.String)
meth public java.util.Optional<java.lang.String> address(java.lang.String)
meth public java.util.Optional<org.jpmxcfs.transport.broadcast.StatusRefusal> receive(java.lang.String,java.lang.String,byte[])
meth public java.util.Optional<org.jpmxcfs.transport.broadcast.StatusRefusal> set(java.lang.String,byte[])
meth public java.util.Set<java.lang.String> nodes()
meth public long version()
meth public void archiveTo(java.util.function.BiConsumer<java.lang.String,java.lang.String>)
meth public void forget(java.lang.String)
meth public void publishTo(java.util.function.BiConsumer<java.lang.String,byte[]>)
meth public void rename(java.lang.String,java.lang.String)
supr java.lang.Object
hfds ADDRESS_BYTES_MAX,ADDRESS_KEY,SAMPLES_MAX,SAMPLES_TEXT_SECONDS,SAMPLE_BYTES_MAX,SAMPLE_PREFIX,SAMPLE_SECONDS_MAX,addresses,archive,clockSeconds,localNode,nodes,publisher,samples,samplesText,version
hcls Sample,SamplesText,Value

CLSS public final org.jpmxcfs.transport.broadcast.StatusReceiver
cons public init(org.jpmxcfs.transport.broadcast.StatusEntries,java.util.function.IntFunction<java.lang.String>)
meth public void namesChanged()
meth public void receive(int,java.lang.String,byte[])
meth public void restarted(int)
supr java.lang.Object
hfds LOG,early,entries,names,received

CLSS public final !enum org.jpmxcfs.transport.broadcast.StatusRefusal
fld public final static org.jpmxcfs.transport.broadcast.StatusRefusal INVALID
fld public final static org.jpmxcfs.transport.broadcast.StatusRefusal TOO_LARGE
fld public final static org.jpmxcfs.transport.broadcast.StatusRefusal TOO_MANY
meth public static org.jpmxcfs.transport.broadcast.StatusRefusal valueOf(java.lang.String)
meth public static org.jpmxcfs.transport.broadcast.StatusRefusal[] values()
supr java.lang.Enum<org.jpmxcfs.transport.broadcast.StatusRefusal>

CLSS abstract interface org.jpmxcfs.transport.broadcast.package-info

CLSS public final org.jpmxcfs.transport.corosync.conf.ConfigVersion
meth public static boolean isSameBesides(byte[],byte[])
meth public static boolean isSameFile(java.lang.String,byte[],byte[])
meth public static byte[] successor(byte[],byte[])
supr java.lang.Object
hfds SETTING

CLSS public final org.jpmxcfs.transport.corosync.conf.ConfiguredCluster
cons public init(java.lang.String,long,java.util.List<org.jpmxcfs.transport.corosync.conf.ConfiguredCluster$Node>)
fld public final static org.jpmxcfs.transport.corosync.conf.ConfiguredCluster UNKNOWN
innr public final static Node
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String name()
meth public java.lang.String nameOf(int)
meth public java.util.List<org.jpmxcfs.transport.corosync.conf.ConfiguredCluster$Node> nodes()
meth public long version()
meth public static boolean hasQuorumDevice(byte[]) throws org.jpmxcfs.transport.corosync.conf.CorosyncException
meth public static org.jpmxcfs.transport.corosync.conf.ConfiguredCluster read(byte[]) throws org.jpmxcfs.transport.corosync.conf.CorosyncException
supr java.lang.Record
hfds name,nodes,version

CLSS public final static org.jpmxcfs.transport.corosync.conf.ConfiguredCluster$Node
 outer org.jpmxcfs.transport.corosync.conf.ConfiguredCluster
cons public init(int,java.lang.String,java.lang.String)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int id()
meth public java.lang.String address()
meth public java.lang.String name()
supr java.lang.Record
hfds address,id,name

CLSS public final org.jpmxcfs.transport.corosync.conf.CorosyncConf
fld public final static int CLUSTER_NAME_MAX = 15
fld public final static int DEFAULT_PORT = 5410
fld public final static int NODES_MAX = 32
fld public final static java.lang.String PATH = "corosync.conf"
meth public byte[] toBytes()
meth public java.lang.String clusterName()
meth public java.util.List<java.lang.String> withoutEffect()
meth public java.util.List<org.jpmxcfs.log.model.Member> members()
meth public java.util.List<org.jpmxcfs.log.model.Member> nodes()
meth public java.util.Optional<org.jpmxcfs.log.model.Member> member(int)
meth public java.util.Optional<org.jpmxcfs.log.model.Member> member(java.lang.String)
meth public long configVersion()
meth public long nextNodeId(java.util.Set<java.lang.Integer>,org.jpmxcfs.log.model.Member$Kind)
meth public org.jpmxcfs.transport.corosync.conf.CorosyncConf withAddresses(java.util.Map<java.lang.String,java.util.Map<java.lang.Integer,java.lang.String>>) throws org.jpmxcfs.transport.corosync.conf.CorosyncException
meth public org.jpmxcfs.transport.corosync.conf.CorosyncConf withFurtherAddresses(java.lang.String,java.util.List<java.lang.String>) throws org.jpmxcfs.transport.corosync.conf.CorosyncException
meth public org.jpmxcfs.transport.corosync.conf.CorosyncConf withName(java.lang.String,java.lang.String) throws org.jpmxcfs.transport.corosync.conf.CorosyncException
meth public org.jpmxcfs.transport.corosync.conf.CorosyncConf withNode(org.jpmxcfs.log.model.Member) throws org.jpmxcfs.transport.corosync.conf.CorosyncException
meth public org.jpmxcfs.transport.corosync.conf.CorosyncConf withoutNode(java.lang.String) throws org.jpmxcfs.transport.corosync.conf.CorosyncException
meth public org.jpmxcfs.transport.corosync.conf.LinkTable links()
meth public static boolean isAddress(java.lang.String)
meth public static boolean isClusterName(java.lang.String)
meth public static org.jpmxcfs.transport.corosync.conf.CorosyncConf fresh(java.lang.String,org.jpmxcfs.log.model.Member) throws org.jpmxcfs.transport.corosync.conf.CorosyncException
meth public static org.jpmxcfs.transport.corosync.conf.CorosyncConf parse(byte[]) throws org.jpmxcfs.transport.corosync.conf.CorosyncException
supr java.lang.Object
hfds ADDRESS,DEFAULT_PRIORITY,INTERFACE,MOUNTLESS_ID_MIN,NODE,NODE_LIST,OWN,PORT,QUORUM_SWITCHES,VERSION,VERSION_MAX,clusterName,file,lines,links,members,version

CLSS public final org.jpmxcfs.transport.corosync.conf.CorosyncException
supr org.jpmxcfs.log.util.UserException
hfds serialVersionUID

CLSS public final org.jpmxcfs.transport.corosync.conf.LinkTable
cons public init(java.util.Map<java.lang.Integer,java.util.List<org.jpmxcfs.log.model.LinkAddress>>)
fld public final static org.jpmxcfs.transport.corosync.conf.LinkTable EMPTY
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<java.lang.Integer> numbers()
meth public java.util.List<org.jpmxcfs.log.model.LinkAddress> of(int)
meth public java.util.List<org.jpmxcfs.log.model.LinkAddress> of(org.jpmxcfs.log.model.Member)
meth public java.util.Map<java.lang.Integer,java.util.List<org.jpmxcfs.log.model.LinkAddress>> byMember()
meth public java.util.Map<java.lang.Integer,java.util.List<org.jpmxcfs.log.model.LinkAddress>> seenFrom(int)
meth public java.util.Optional<org.jpmxcfs.log.model.LinkAddress> find(int,int)
supr java.lang.Record
hfds byMember

CLSS public final org.jpmxcfs.transport.corosync.conf.NodeLoss
cons public init(long,java.lang.String)
fld public final static long WATCHDOG_MILLIS = 60000
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String fencingRisk()
meth public long blockedMillis()
meth public static org.jpmxcfs.transport.corosync.conf.NodeLoss of(byte[]) throws org.jpmxcfs.transport.corosync.conf.CorosyncException
supr java.lang.Record
hfds COEFFICIENT_MILLIS,RISK_MILLIS,TOKEN_MILLIS,blockedMillis,fencingRisk

CLSS abstract interface org.jpmxcfs.transport.corosync.conf.package-info

CLSS public final org.jpmxcfs.transport.corosync.cpg.ClusterMap
cons public init(org.jpmxcfs.transport.corosync.cpg.Corosync) throws org.jpmxcfs.transport.corosync.cpg.CorosyncCallException
fld public final static long STACK_BYTES = 16777216
innr public final static Member
intf java.lang.AutoCloseable
meth public boolean refresh() throws org.jpmxcfs.transport.corosync.cpg.CorosyncCallException
meth public java.util.List<org.jpmxcfs.transport.corosync.cpg.ClusterMap$Member> members()
meth public org.jpmxcfs.transport.corosync.conf.ConfiguredCluster cluster()
meth public void close()
supr java.lang.Object
hfds MEMBERS,NODES,TOTEM,cluster,cmap,handle,isStale,libc,members,notify

CLSS public final static org.jpmxcfs.transport.corosync.cpg.ClusterMap$Member
 outer org.jpmxcfs.transport.corosync.cpg.ClusterMap
cons public init(int,boolean,long)
meth public boolean isJoined()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int nodeId()
meth public long version()
supr java.lang.Record
hfds isJoined,nodeId,version

CLSS public final org.jpmxcfs.transport.corosync.cpg.Corosync
cons public init(org.jpmxcfs.transport.corosync.cpg.LibCpg,org.jpmxcfs.transport.corosync.cpg.LibQuorum,org.jpmxcfs.transport.corosync.cpg.LibCmap,org.jpmxcfs.transport.corosync.cpg.Corosync$LibCfg,org.jpmxcfs.transport.libc.LibC)
innr public abstract interface static LibCfg
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public org.jpmxcfs.transport.corosync.cpg.Corosync$LibCfg cfg()
meth public org.jpmxcfs.transport.corosync.cpg.LibCmap cmap()
meth public org.jpmxcfs.transport.corosync.cpg.LibCpg cpg()
meth public org.jpmxcfs.transport.corosync.cpg.LibQuorum quorum()
meth public org.jpmxcfs.transport.libc.LibC libc()
meth public static org.jpmxcfs.transport.corosync.cpg.Corosync load() throws org.jpmxcfs.transport.corosync.cpg.CorosyncCallException
meth public void reloadConfiguration() throws org.jpmxcfs.transport.corosync.cpg.CorosyncCallException
supr java.lang.Record
hfds cfg,cmap,cpg,libc,loaded,quorum

CLSS public abstract interface static org.jpmxcfs.transport.corosync.cpg.Corosync$LibCfg
 outer org.jpmxcfs.transport.corosync.cpg.Corosync
fld public final static java.lang.String SONAME = "libcfg.so.7"
meth public abstract int corosync_cfg_finalize(long)
meth public abstract int corosync_cfg_initialize(long[],jnr.ffi.Pointer)
meth public abstract int corosync_cfg_reload_config(long)

CLSS public final org.jpmxcfs.transport.corosync.cpg.CorosyncCallException
cons public init(java.lang.String,int)
meth public boolean isGone()
meth public boolean isInvalidParameter()
supr java.io.IOException
hfds code,serialVersionUID

CLSS public final org.jpmxcfs.transport.corosync.cpg.CpgGroup
cons public init(org.jpmxcfs.transport.corosync.cpg.Corosync,java.lang.String,org.jpmxcfs.transport.corosync.cpg.CpgGroup$Listener) throws org.jpmxcfs.transport.corosync.cpg.CorosyncCallException
innr public abstract interface static Listener
intf java.lang.AutoCloseable
meth public boolean isOpen()
meth public boolean send(byte[]) throws org.jpmxcfs.transport.corosync.cpg.CorosyncCallException
meth public org.jpmxcfs.transport.corosync.wire.GroupMember self()
meth public static java.util.List<org.jpmxcfs.transport.corosync.wire.GroupMember> members(java.lang.String) throws org.jpmxcfs.transport.corosync.cpg.CorosyncCallException
meth public static org.jpmxcfs.transport.corosync.cpg.CpgGroup enter(java.lang.String) throws org.jpmxcfs.transport.corosync.cpg.CorosyncCallException
meth public void close()
meth public void dispatchUntil(java.util.function.BooleanSupplier)
meth public void join() throws org.jpmxcfs.transport.corosync.cpg.CorosyncCallException
supr java.lang.Object
hfds ADDRESS_BYTES,BUFFER_BYTES,CALLER_MILLIS_MAX,FLAGS_AT,JOIN_WITHIN,MEMBERS_MAX,NAME_BYTES_MAX,REASON_AT,buffer,change,cpg,deliver,dispatcher,handle,haveNodesChanged,isOpen,listener,model,name,nodeId,piece,ring,sending

CLSS public abstract interface static org.jpmxcfs.transport.corosync.cpg.CpgGroup$Listener
 outer org.jpmxcfs.transport.corosync.cpg.CpgGroup
meth public void changed(java.util.List<org.jpmxcfs.transport.corosync.wire.GroupMember>,java.util.List<org.jpmxcfs.transport.corosync.wire.GroupMember>,java.util.List<org.jpmxcfs.transport.corosync.wire.GroupMember>)
meth public void delivered(org.jpmxcfs.transport.corosync.wire.GroupMember,byte[])
meth public void lost(java.lang.String)
meth public void ringFormed(long,boolean)

CLSS public abstract interface org.jpmxcfs.transport.corosync.cpg.LibCmap
fld public final static int ALL_NONBLOCKING = 2
fld public final static int TRACK_ALL_BELOW = 15
fld public final static java.lang.String SONAME = "libcmap.so.4"
innr public abstract interface static Notify
meth public abstract int cmap_dispatch(long,int)
meth public abstract int cmap_finalize(long)
meth public abstract int cmap_get_string(long,java.lang.String,long[])
meth public abstract int cmap_get_uint32(long,java.lang.String,int[])
meth public abstract int cmap_get_uint64(long,java.lang.String,long[])
meth public abstract int cmap_initialize(long[])
meth public abstract int cmap_track_add(long,java.lang.String,int,jnr.ffi.Pointer,jnr.ffi.Pointer,long[])

CLSS public abstract interface static org.jpmxcfs.transport.corosync.cpg.LibCmap$Notify
 outer org.jpmxcfs.transport.corosync.cpg.LibCmap
meth public abstract void call(long,long,int,jnr.ffi.Pointer)

CLSS public abstract interface org.jpmxcfs.transport.corosync.cpg.LibCpg
fld public final static int AGREED = 2
fld public final static int MODEL = 1
fld public final static int NODE_DOWN = 3
fld public final static int NODE_UP = 4
fld public final static int WITH_PRESENT_RING = 1
fld public final static java.lang.String SONAME = "libcpg.so.4"
innr public abstract interface static Change
innr public abstract interface static Deliver
innr public abstract interface static Ring
meth public abstract int cpg_dispatch(long,int)
meth public abstract int cpg_fd_get(long,int[])
meth public abstract int cpg_finalize(long)
meth public abstract int cpg_join(long,jnr.ffi.Pointer)
meth public abstract int cpg_leave(long,jnr.ffi.Pointer)
meth public abstract int cpg_local_get(long,int[])
meth public abstract int cpg_mcast_joined(long,int,jnr.ffi.Pointer,int)
meth public abstract int cpg_membership_get(long,jnr.ffi.Pointer,jnr.ffi.Pointer,int[])
meth public abstract int cpg_model_initialize(long[],int,jnr.ffi.Pointer,jnr.ffi.Pointer)

CLSS public abstract interface static org.jpmxcfs.transport.corosync.cpg.LibCpg$Change
 outer org.jpmxcfs.transport.corosync.cpg.LibCpg
meth public abstract void call(long,jnr.ffi.Pointer,jnr.ffi.Pointer,long,jnr.ffi.Pointer,long,jnr.ffi.Pointer,long)

CLSS public abstract interface static org.jpmxcfs.transport.corosync.cpg.LibCpg$Deliver
 outer org.jpmxcfs.transport.corosync.cpg.LibCpg
meth public abstract void call(long,jnr.ffi.Pointer,int,int,jnr.ffi.Pointer,long)

CLSS public abstract interface static org.jpmxcfs.transport.corosync.cpg.LibCpg$Ring
 outer org.jpmxcfs.transport.corosync.cpg.LibCpg
meth public abstract void call(long,long,long,int,jnr.ffi.Pointer)

CLSS public abstract interface org.jpmxcfs.transport.corosync.cpg.LibQuorum
fld public final static int PROVIDED = 1
fld public final static int TRACK_CURRENT_AND_CHANGES = 3
fld public final static java.lang.String SONAME = "libquorum.so.5"
innr public abstract interface static Notify
meth public abstract int quorum_dispatch(long,int)
meth public abstract int quorum_fd_get(long,int[])
meth public abstract int quorum_finalize(long)
meth public abstract int quorum_initialize(long[],jnr.ffi.Pointer,int[])
meth public abstract int quorum_trackstart(long,int)

CLSS public abstract interface static org.jpmxcfs.transport.corosync.cpg.LibQuorum$Notify
 outer org.jpmxcfs.transport.corosync.cpg.LibQuorum
meth public abstract void call(long,int,long,int,jnr.ffi.Pointer)

CLSS public final org.jpmxcfs.transport.corosync.cpg.QuorumTracker
cons public init(org.jpmxcfs.transport.corosync.cpg.Corosync,org.jpmxcfs.transport.corosync.cpg.QuorumTracker$Listener) throws org.jpmxcfs.transport.corosync.cpg.CorosyncCallException
innr public abstract interface static Listener
intf java.lang.AutoCloseable
meth public boolean hasProvider()
meth public void close()
supr java.lang.Object
hfds callbacks,dispatcher,hasProvider,listener,notify

CLSS public abstract interface static org.jpmxcfs.transport.corosync.cpg.QuorumTracker$Listener
 outer org.jpmxcfs.transport.corosync.cpg.QuorumTracker
meth public abstract void changed(boolean,long,java.util.List<java.lang.Integer>)
meth public abstract void lost(java.lang.String)

CLSS abstract interface org.jpmxcfs.transport.corosync.cpg.package-info

CLSS public final org.jpmxcfs.transport.corosync.sync.CommonAncestors
cons public init()
innr public final static Fork
meth public org.jpmxcfs.transport.corosync.sync.CommonAncestors$Fork fork(int)
meth public org.jpmxcfs.transport.corosync.sync.CommonAncestors$Fork latestFork(java.util.Collection<java.lang.Integer>)
meth public void same(java.util.Collection<java.lang.Integer>,long)
meth public void separated(java.util.Collection<java.lang.Integer>,long,long)
supr java.lang.Object
hfds forks

CLSS public final static org.jpmxcfs.transport.corosync.sync.CommonAncestors$Fork
 outer org.jpmxcfs.transport.corosync.sync.CommonAncestors
cons public init(long,long)
meth public boolean isUnsure(long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long lastVersion()
meth public long sureVersion()
supr java.lang.Record
hfds UNKNOWN,lastVersion,sureVersion

CLSS public abstract interface org.jpmxcfs.transport.corosync.sync.FileEffects
intf org.jpmxcfs.transport.corosync.sync.GroupEffects
meth public abstract void apply(org.jpmxcfs.transport.corosync.wire.GroupMember,int,org.jpmxcfs.transport.corosync.wire.FileChange,long)
meth public abstract void askLock(java.lang.String,byte[])
meth public abstract void commitTransfer(org.jpmxcfs.transport.corosync.wire.GroupMember,java.util.List<org.jpmxcfs.transport.corosync.wire.GroupMember>,java.util.Collection<org.jpmxcfs.transport.corosync.wire.WireRow>,java.util.List<java.lang.Long>,org.jpmxcfs.transport.corosync.wire.TreeIndex)
meth public abstract void denied(long,org.jpmxcfs.log.model.Refusal)
meth public abstract void followed(java.util.Map<org.jpmxcfs.transport.corosync.wire.GroupMember,org.jpmxcfs.transport.corosync.wire.TreeIndex>)
meth public abstract void leaderFound(org.jpmxcfs.transport.corosync.wire.GroupMember,java.util.List<org.jpmxcfs.transport.corosync.wire.GroupMember>,java.util.List<org.jpmxcfs.transport.corosync.wire.GroupMember>)
meth public abstract void sameTree(java.util.List<org.jpmxcfs.transport.corosync.wire.GroupMember>)
meth public abstract void sendRows(org.jpmxcfs.transport.corosync.wire.Envelope,java.util.List<java.lang.Long>)
meth public abstract void sendState(org.jpmxcfs.transport.corosync.wire.Envelope)
meth public abstract void separated(java.util.List<org.jpmxcfs.transport.corosync.wire.GroupMember>)
meth public abstract void takeChecksum(long)
meth public abstract void verified(org.jpmxcfs.transport.corosync.wire.GroupMember,boolean,java.util.List<org.jpmxcfs.transport.corosync.wire.GroupMember>)

CLSS public final org.jpmxcfs.transport.corosync.sync.FileGroup
cons public init(int)
fld public final static int IN_FLIGHT_MAX = 256
fld public final static java.lang.String NAME = "pve_dcdb_v1"
meth public boolean isLargeEnough()
meth public boolean isReady()
meth public java.util.List<java.util.function.Consumer<? super org.jpmxcfs.transport.corosync.sync.FileEffects>> step(java.util.function.Consumer<? super org.jpmxcfs.transport.corosync.sync.FileGroup>,org.jpmxcfs.transport.corosync.sync.StepTime)
meth public void checksumTaken(long,byte[])
meth public void join(org.jpmxcfs.transport.corosync.wire.GroupMember)
meth public void rejoinSoon(java.lang.String)
meth public void sendFailed(long)
meth public void setMembersMin(int)
meth public void setQuorate(boolean)
meth public void submit(long,org.jpmxcfs.transport.corosync.wire.FileChange)
meth public void tick()
meth public void transferDone(boolean)
meth public void unlock(java.lang.String,byte[])
meth public void verify()
supr org.jpmxcfs.transport.corosync.sync.ReplicatedGroup<org.jpmxcfs.transport.corosync.sync.FileEffects>
hfds REJOIN_DELAY_NANOS,VERIFY_NANOS,VERSION,isQuorate,isSendingRows,lastSyncedMembers,membersMin,rejoin,submissions,transfer,verification,verifyAtNanos
hcls Rejoin,Transfer

CLSS public abstract interface org.jpmxcfs.transport.corosync.sync.GroupEffects
meth public abstract void leave(java.lang.String,boolean,long)
meth public abstract void multicast(byte[],long)
meth public abstract void warned(java.lang.String)

CLSS public final !enum org.jpmxcfs.transport.corosync.sync.Mode
fld public final static org.jpmxcfs.transport.corosync.sync.Mode ERROR
fld public final static org.jpmxcfs.transport.corosync.sync.Mode LEAVE
fld public final static org.jpmxcfs.transport.corosync.sync.Mode START
fld public final static org.jpmxcfs.transport.corosync.sync.Mode START_SYNC
fld public final static org.jpmxcfs.transport.corosync.sync.Mode SYNCED
fld public final static org.jpmxcfs.transport.corosync.sync.Mode UPDATE
fld public final static org.jpmxcfs.transport.corosync.sync.Mode VERSION_ERROR
meth public boolean canRejoin()
meth public boolean isError()
meth public static org.jpmxcfs.transport.corosync.sync.Mode valueOf(java.lang.String)
meth public static org.jpmxcfs.transport.corosync.sync.Mode[] values()
supr java.lang.Enum<org.jpmxcfs.transport.corosync.sync.Mode>

CLSS public abstract org.jpmxcfs.transport.corosync.sync.ReplicatedGroup<%0 extends org.jpmxcfs.transport.corosync.sync.GroupEffects>
meth public final java.util.List<org.jpmxcfs.transport.corosync.wire.GroupMember> members()
meth public final org.jpmxcfs.transport.corosync.sync.Mode mode()
meth public final void changeMembers(java.util.List<org.jpmxcfs.transport.corosync.wire.GroupMember>,java.util.List<org.jpmxcfs.transport.corosync.wire.GroupMember>)
meth public final void fail(org.jpmxcfs.transport.corosync.sync.Mode,java.lang.String)
meth public final void formRing(long,boolean)
meth public final void receive(org.jpmxcfs.transport.corosync.wire.GroupMember,byte[])
meth public void join(org.jpmxcfs.transport.corosync.wire.GroupMember)
meth public void sendFailed(long)
meth public void tick()
supr java.lang.Object
hfds FIRST_PAUSE_NANOS,LEAVE_NANOS,NOTHING,PAUSE_NANOS_MAX,afterUpdate,announcedMode,earlyByCount,effects,epoch,epochCounter,hasLeft,leaveReason,leftAtNanos,members,mode,now,pauseNanos,self,stalls,version
hcls Received

CLSS public abstract interface org.jpmxcfs.transport.corosync.sync.StatusEffects
intf org.jpmxcfs.transport.corosync.sync.GroupEffects
meth public abstract void valueReceived(org.jpmxcfs.transport.corosync.wire.GroupMember,java.lang.String,byte[])

CLSS public final org.jpmxcfs.transport.corosync.sync.StatusGroup
cons public init(java.lang.String)
fld public final static java.lang.String NAME = "pve_kvstore_v1"
meth public int clockAheadSeconds(int)
meth public java.util.List<java.util.function.Consumer<? super org.jpmxcfs.transport.corosync.sync.StatusEffects>> step(java.util.function.Consumer<? super org.jpmxcfs.transport.corosync.sync.StatusGroup>,org.jpmxcfs.transport.corosync.sync.StepTime)
meth public java.util.List<org.jpmxcfs.transport.corosync.wire.WireLogLine> log()
meth public void log(int,int,java.lang.String,java.lang.String,java.lang.String)
meth public void setValue(java.lang.String,byte[])
supr org.jpmxcfs.transport.corosync.sync.ReplicatedGroup<org.jpmxcfs.transport.corosync.sync.StatusEffects>
hfds ADDRESS,REMOVED_MAX,SAMPLE_PREFIX,UNSENT_LINES_MAX,VERSION,address,clockSkew,lastCount,lastUid,log,nodeName,removed,unsentLines,values

CLSS public final org.jpmxcfs.transport.corosync.sync.StepTime
cons public init(long,long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long nanos()
meth public long unixSeconds()
supr java.lang.Record
hfds nanos,unixSeconds

CLSS abstract interface org.jpmxcfs.transport.corosync.sync.package-info

CLSS public final org.jpmxcfs.transport.corosync.wire.Envelope
cons public init(org.jpmxcfs.transport.corosync.wire.MessageType,int,int,int,long,org.jpmxcfs.transport.corosync.wire.Epoch,byte[])
meth public byte[] encode()
meth public byte[] payload()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int seconds()
meth public int subtype()
meth public int version()
meth public long count()
meth public org.jpmxcfs.transport.corosync.wire.Envelope with(byte[])
meth public org.jpmxcfs.transport.corosync.wire.Epoch epoch()
meth public org.jpmxcfs.transport.corosync.wire.MessageType type()
meth public static org.jpmxcfs.transport.corosync.wire.Envelope decode(byte[]) throws org.jpmxcfs.log.model.MalformedException
meth public static org.jpmxcfs.transport.corosync.wire.Envelope normal(int,int,int,long,byte[])
meth public static org.jpmxcfs.transport.corosync.wire.Envelope sync(int,org.jpmxcfs.transport.corosync.wire.MessageType,int,org.jpmxcfs.transport.corosync.wire.Epoch,byte[])
supr java.lang.Record
hfds BASE_BYTES,NORMAL_BYTES,STATE_BYTES,U16_MAX,count,epoch,payload,seconds,subtype,type,version

CLSS public final org.jpmxcfs.transport.corosync.wire.Epoch
cons public init(int,int,int,int)
fld public final static org.jpmxcfs.transport.corosync.wire.Epoch NONE
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int counter()
meth public int nodeId()
meth public int pid()
meth public int seconds()
supr java.lang.Record
hfds BYTES,counter,nodeId,pid,seconds

CLSS public final org.jpmxcfs.transport.corosync.wire.FileChange
cons public init(org.jpmxcfs.transport.corosync.wire.FileChange$Kind,java.lang.String,java.lang.String,long,byte[],boolean)
innr public final static !enum Kind
meth public boolean cuts()
meth public boolean equals(java.lang.Object)
meth public byte[] data()
meth public byte[] encode()
meth public int hashCode()
meth public int subtype()
meth public java.lang.String path()
meth public java.lang.String to()
meth public java.lang.String toString()
meth public long offset()
meth public org.jpmxcfs.transport.corosync.wire.FileChange$Kind kind()
meth public static org.jpmxcfs.transport.corosync.wire.FileChange create(java.lang.String)
meth public static org.jpmxcfs.transport.corosync.wire.FileChange decode(int,byte[]) throws org.jpmxcfs.log.model.MalformedException
meth public static org.jpmxcfs.transport.corosync.wire.FileChange delete(java.lang.String)
meth public static org.jpmxcfs.transport.corosync.wire.FileChange makeDirectory(java.lang.String)
meth public static org.jpmxcfs.transport.corosync.wire.FileChange rename(java.lang.String,java.lang.String)
meth public static org.jpmxcfs.transport.corosync.wire.FileChange requestUnlock(java.lang.String,byte[])
meth public static org.jpmxcfs.transport.corosync.wire.FileChange setMtime(java.lang.String,long)
meth public static org.jpmxcfs.transport.corosync.wire.FileChange unlock(java.lang.String,byte[])
meth public static org.jpmxcfs.transport.corosync.wire.FileChange write(java.lang.String,long,byte[],boolean)
supr java.lang.Record
hfds FIXED_BYTES,NOTHING,cuts,data,kind,offset,path,to

CLSS public final static !enum org.jpmxcfs.transport.corosync.wire.FileChange$Kind
 outer org.jpmxcfs.transport.corosync.wire.FileChange
fld public final static org.jpmxcfs.transport.corosync.wire.FileChange$Kind CREATE
fld public final static org.jpmxcfs.transport.corosync.wire.FileChange$Kind DELETE
fld public final static org.jpmxcfs.transport.corosync.wire.FileChange$Kind MAKE_DIRECTORY
fld public final static org.jpmxcfs.transport.corosync.wire.FileChange$Kind RENAME
fld public final static org.jpmxcfs.transport.corosync.wire.FileChange$Kind REQUEST_UNLOCK
fld public final static org.jpmxcfs.transport.corosync.wire.FileChange$Kind SET_MTIME
fld public final static org.jpmxcfs.transport.corosync.wire.FileChange$Kind UNLOCK
fld public final static org.jpmxcfs.transport.corosync.wire.FileChange$Kind WRITE
intf org.jpmxcfs.log.model.Coded
meth public int code()
meth public static org.jpmxcfs.transport.corosync.wire.FileChange$Kind valueOf(java.lang.String)
meth public static org.jpmxcfs.transport.corosync.wire.FileChange$Kind[] values()
supr java.lang.Enum<org.jpmxcfs.transport.corosync.wire.FileChange$Kind>
hfds code

CLSS public final org.jpmxcfs.transport.corosync.wire.GroupMember
cons public init(int,int)
intf java.lang.Comparable<org.jpmxcfs.transport.corosync.wire.GroupMember>
meth public boolean isFollowedBefore(org.jpmxcfs.transport.corosync.wire.GroupMember)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public int compareTo(org.jpmxcfs.transport.corosync.wire.GroupMember)
meth public int nodeId()
meth public int pid()
meth public java.lang.String nodeText()
meth public java.lang.String toString()
meth public static java.util.List<java.lang.Integer> nodeIds(java.util.Collection<org.jpmxcfs.transport.corosync.wire.GroupMember>)
supr java.lang.Record
hfds nodeId,pid

CLSS public final org.jpmxcfs.transport.corosync.wire.LogRing
cons public init()
fld public final static int BYTES = 131072
meth public boolean isEmpty()
meth public byte[] encode()
meth public java.util.List<org.jpmxcfs.transport.corosync.wire.WireLogLine> newestFirst()
meth public static int roomOf(org.jpmxcfs.transport.corosync.wire.WireLogLine)
meth public static org.jpmxcfs.transport.corosync.wire.LogRing decode(byte[]) throws org.jpmxcfs.log.model.MalformedException
meth public void add(org.jpmxcfs.transport.corosync.wire.WireLogLine)
supr java.lang.Object
hfds ALIGNMENT,HEAD_BYTES,NEWEST_AT,bytes,view

CLSS public final !enum org.jpmxcfs.transport.corosync.wire.MessageType
fld public final static org.jpmxcfs.transport.corosync.wire.MessageType NORMAL
fld public final static org.jpmxcfs.transport.corosync.wire.MessageType STATE
fld public final static org.jpmxcfs.transport.corosync.wire.MessageType SYNC_START
fld public final static org.jpmxcfs.transport.corosync.wire.MessageType UPDATE
fld public final static org.jpmxcfs.transport.corosync.wire.MessageType UPDATE_COMPLETE
fld public final static org.jpmxcfs.transport.corosync.wire.MessageType VERIFY
fld public final static org.jpmxcfs.transport.corosync.wire.MessageType VERIFY_REQUEST
intf org.jpmxcfs.log.model.Coded
meth public int code()
meth public static org.jpmxcfs.transport.corosync.wire.MessageType valueOf(java.lang.String)
meth public static org.jpmxcfs.transport.corosync.wire.MessageType[] values()
supr java.lang.Enum<org.jpmxcfs.transport.corosync.wire.MessageType>
hfds ALL,code

CLSS public final org.jpmxcfs.transport.corosync.wire.StatusValue
cons public init(java.lang.String,byte[])
fld public final static int SUBTYPE = 1
meth public byte[] encode()
meth public byte[] value()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String key()
meth public static org.jpmxcfs.transport.corosync.wire.StatusValue decode(byte[]) throws org.jpmxcfs.log.model.MalformedException
supr java.lang.Record
hfds KEY_FIELD_BYTES,key,value

CLSS public final org.jpmxcfs.transport.corosync.wire.TreeChecksum
cons public init(long,byte[])
meth public byte[] checksum()
meth public byte[] encode()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long id()
meth public static org.jpmxcfs.transport.corosync.wire.TreeChecksum of(org.jpmxcfs.transport.corosync.wire.Envelope) throws org.jpmxcfs.log.model.MalformedException
supr java.lang.Record
hfds checksum,id

CLSS public final org.jpmxcfs.transport.corosync.wire.TreeIndex
meth public boolean equals(java.lang.Object)
meth public boolean has(long)
meth public boolean isAheadOf(org.jpmxcfs.transport.corosync.wire.TreeIndex)
meth public byte[] digest(int)
meth public byte[] encode()
meth public int count()
meth public int hashCode()
meth public int writer()
meth public java.lang.String toString()
meth public java.util.List<java.lang.Long> lackedByAny(java.util.List<org.jpmxcfs.transport.corosync.wire.TreeIndex>)
meth public java.util.List<java.lang.Long> unusedIn(org.jpmxcfs.transport.corosync.wire.TreeIndex)
meth public long inode(int)
meth public long mtime()
meth public long version()
meth public org.jpmxcfs.transport.corosync.wire.TreeIndex with(org.jpmxcfs.transport.corosync.wire.WireRow,org.jpmxcfs.transport.corosync.wire.WireRow)
meth public org.jpmxcfs.transport.corosync.wire.TreeIndex without(long,org.jpmxcfs.transport.corosync.wire.WireRow)
meth public static org.jpmxcfs.transport.corosync.wire.TreeIndex decode(byte[]) throws org.jpmxcfs.log.model.MalformedException
meth public static org.jpmxcfs.transport.corosync.wire.TreeIndex of(org.jpmxcfs.transport.corosync.wire.WireRow,java.util.SortedMap<java.lang.Long,byte[]>)
supr java.lang.Object
hfds ENTRY_BYTES,HEAD_BYTES,bytes,view

CLSS public final org.jpmxcfs.transport.corosync.wire.WireLogLine
cons public init(int,int,int,byte,java.lang.String,java.lang.String,java.lang.String,java.lang.String)
fld public final static int BYTES_MAX = 4096
fld public final static int SUBTYPE = 3
meth public byte priority()
meth public byte[] encode()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int bytes()
meth public int pid()
meth public int seconds()
meth public int uid()
meth public java.lang.String node()
meth public java.lang.String tag()
meth public java.lang.String text()
meth public java.lang.String user()
meth public long nodeDigest()
meth public static java.lang.String plain(java.lang.String)
meth public static org.jpmxcfs.transport.corosync.wire.WireLogLine decode(byte[]) throws org.jpmxcfs.log.model.MalformedException
meth public static org.jpmxcfs.transport.corosync.wire.WireLogLine fitting(int,int,int,int,java.lang.String,java.lang.String,java.lang.String,java.lang.String)
supr java.lang.Record
hfds BYTE_MAX,CHARACTER_LENGTH,FIXED_BYTES,FNV_BASIS,FNV_PRIME,NAME_BYTES_MAX,SLACK_BYTES,node,pid,priority,seconds,tag,text,uid,user

CLSS public final org.jpmxcfs.transport.corosync.wire.WireRow
cons public init(long,long,long,int,long,int,byte,java.lang.String,byte[])
fld public final static byte DIRECTORY = 4
fld public final static byte FILE = 8
meth public byte type()
meth public byte[] data()
meth public byte[] digest()
meth public byte[] encode()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int size()
meth public int writer()
meth public java.lang.String name()
meth public long inode()
meth public long mtime()
meth public long parent()
meth public long version()
meth public org.jpmxcfs.log.model.Transfer$Row toTransfer()
meth public org.jpmxcfs.transport.corosync.wire.WireRow with(int,byte[])
meth public static org.jpmxcfs.transport.corosync.wire.WireRow decode(byte[]) throws org.jpmxcfs.log.model.MalformedException
meth public static org.jpmxcfs.transport.corosync.wire.WireRow root(long,int,long)
supr java.lang.Record
hfds FIXED_BYTES,NOTHING,data,inode,mtime,name,parent,size,type,version,writer

CLSS abstract interface org.jpmxcfs.transport.corosync.wire.package-info

CLSS public final org.jpmxcfs.transport.ipc.ChunkedAnswers
cons public init()
fld public final static int ANSWER_BYTES_MAX = 16777216
fld public final static int NEXT_CHUNK = 65536
innr public final static Chunk
meth public org.jpmxcfs.transport.ipc.ChunkedAnswers$Chunk first(long,org.jpmxcfs.transport.ipc.IpcResponse,int)
meth public org.jpmxcfs.transport.ipc.ChunkedAnswers$Chunk next(long,byte[],int)
meth public void discard(long)
supr java.lang.Object
hfds KEPT_BYTES_MAX,keptBytes,lastSent

CLSS public final static org.jpmxcfs.transport.ipc.ChunkedAnswers$Chunk
 outer org.jpmxcfs.transport.ipc.ChunkedAnswers
cons public init(org.jpmxcfs.transport.ipc.IpcResponse,int,int,int)
meth public boolean isLast()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int index()
meth public int offset()
meth public int size()
meth public org.jpmxcfs.transport.ipc.IpcResponse answer()
meth public static org.jpmxcfs.transport.ipc.ChunkedAnswers$Chunk whole(org.jpmxcfs.transport.ipc.IpcResponse)
supr java.lang.Record
hfds answer,index,offset,size

CLSS public final org.jpmxcfs.transport.ipc.Client
cons public init(int,int,org.jpmxcfs.transport.ipc.Client$Access)
innr public final static !enum Access
meth public boolean isReadOnly()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int pid()
meth public int uid()
meth public org.jpmxcfs.transport.ipc.Client$Access access()
supr java.lang.Record
hfds access,pid,uid

CLSS public final static !enum org.jpmxcfs.transport.ipc.Client$Access
 outer org.jpmxcfs.transport.ipc.Client
fld public final static org.jpmxcfs.transport.ipc.Client$Access READ_ONLY
fld public final static org.jpmxcfs.transport.ipc.Client$Access READ_WRITE
fld public final static org.jpmxcfs.transport.ipc.Client$Access REFUSED
meth public static org.jpmxcfs.transport.ipc.Client$Access of(int,int,int)
meth public static org.jpmxcfs.transport.ipc.Client$Access valueOf(java.lang.String)
meth public static org.jpmxcfs.transport.ipc.Client$Access[] values()
supr java.lang.Enum<org.jpmxcfs.transport.ipc.Client$Access>

CLSS public abstract interface org.jpmxcfs.transport.ipc.ClusterView
innr public final static Guests
meth public abstract boolean hasGuest(long)
meth public abstract byte[] guestListText()
meth public abstract byte[] logText(int,java.lang.String)
meth public abstract byte[] membersText()
meth public abstract byte[] versionText()
meth public abstract java.util.Optional<byte[]> guestConfig(long)
meth public abstract java.util.Optional<byte[]> read(java.lang.String)
meth public abstract org.jpmxcfs.transport.ipc.ClusterView$Guests guests()
meth public void awaitCurrent()

CLSS public final static org.jpmxcfs.transport.ipc.ClusterView$Guests
 outer org.jpmxcfs.transport.ipc.ClusterView
cons public init(long[],long[])
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long[] ids()
meth public long[] states()
supr java.lang.Record
hfds ids,states

CLSS public final org.jpmxcfs.transport.ipc.GuestProperties
innr public final static PropertyLines
meth public static org.jpmxcfs.transport.ipc.GuestProperties$PropertyLines read(byte[])
supr java.lang.Object
hfds JSON,NAMES_MAX,guests,keptNames,view
hcls Known

CLSS public final static org.jpmxcfs.transport.ipc.GuestProperties$PropertyLines
 outer org.jpmxcfs.transport.ipc.GuestProperties
cons public init(java.lang.String)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String get(java.lang.String)
meth public java.lang.String text()
supr java.lang.Record
hfds text

CLSS public final !enum org.jpmxcfs.transport.ipc.IpcErrno
fld public final static org.jpmxcfs.transport.ipc.IpcErrno EAGAIN
fld public final static org.jpmxcfs.transport.ipc.IpcErrno ECHRNG
fld public final static org.jpmxcfs.transport.ipc.IpcErrno EFBIG
fld public final static org.jpmxcfs.transport.ipc.IpcErrno EINVAL
fld public final static org.jpmxcfs.transport.ipc.IpcErrno EIO
fld public final static org.jpmxcfs.transport.ipc.IpcErrno EMSGSIZE
fld public final static org.jpmxcfs.transport.ipc.IpcErrno ENOENT
fld public final static org.jpmxcfs.transport.ipc.IpcErrno ENOSPC
fld public final static org.jpmxcfs.transport.ipc.IpcErrno EPERM
meth public int number()
meth public static org.jpmxcfs.transport.ipc.IpcErrno valueOf(java.lang.String)
meth public static org.jpmxcfs.transport.ipc.IpcErrno[] values()
supr java.lang.Enum<org.jpmxcfs.transport.ipc.IpcErrno>
hfds number

CLSS public final org.jpmxcfs.transport.ipc.IpcResponse
cons public init(org.jpmxcfs.transport.ipc.IpcErrno,byte[])
meth public byte[] data()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int error()
meth public org.jpmxcfs.transport.ipc.IpcErrno errno()
meth public static org.jpmxcfs.transport.ipc.IpcResponse done()
meth public static org.jpmxcfs.transport.ipc.IpcResponse of(byte[])
meth public static org.jpmxcfs.transport.ipc.IpcResponse refused(org.jpmxcfs.transport.ipc.IpcErrno)
supr java.lang.Record
hfds DONE,NOTHING,data,errno

CLSS public final org.jpmxcfs.transport.ipc.IpcService
cons public init(java.lang.String,org.jpmxcfs.transport.ipc.ClusterView,org.jpmxcfs.transport.broadcast.StatusEntries,org.jpmxcfs.transport.ipc.LogOutbox,org.jpmxcfs.transport.Authors)
meth public long answeredCount()
meth public long refusedCount()
meth public org.jpmxcfs.transport.ipc.IpcResponse answer(org.jpmxcfs.transport.ipc.Client,byte[])
supr java.lang.Object
hfds GUEST_MIN,LOG,LOG_COUNT_DEFAULT,LOG_RESERVED_BYTES,LOG_WAIT_MILLIS_MAX,PRIORITY_MAX,PROPERTIES,PROPERTY,SET_STATUS,TOKENS,TREE_READS,answered,authors,node,outbox,properties,refused,status,view

CLSS public final org.jpmxcfs.transport.ipc.LogOutbox
cons public init(org.jpmxcfs.transport.Sequencer)
intf java.lang.AutoCloseable
meth public boolean offer(org.jpmxcfs.log.model.Mutation$LogMessage,org.jpmxcfs.log.model.Author,long)
meth public void close()
supr java.lang.Object
hfds CAPACITY,CLOSE_MILLIS,LOG,RETRY_MILLIS,closing,sequencer,writer

CLSS public final org.jpmxcfs.transport.ipc.LogText
meth public static java.lang.String message(java.lang.String)
meth public static java.lang.String name(java.lang.String)
supr java.lang.Object
hfds DELETE,NOT_ASCII

CLSS public final org.jpmxcfs.transport.ipc.RequestReader
fld public final static int HEADER_BYTES = 16
meth public static boolean acceptsChunks(byte[])
meth public static int number(byte[])
supr java.lang.Object
hfds ACCEPTS_CHUNKS,NAME_BYTES,SIZE_AT,in

CLSS public final org.jpmxcfs.transport.ipc.RunningProcess
meth public static boolean isBusy(long)
meth public static boolean isThere(long)
meth public static java.util.Set<java.lang.String> blockedThreads(long)
supr java.lang.Object
hfds PROCESSES

CLSS abstract interface org.jpmxcfs.transport.ipc.package-info

CLSS public abstract interface org.jpmxcfs.transport.ipc.qb.LibQb
fld public final static int IPC_SHARED_MEMORY = 1
fld public final static int POLLIN = 1
fld public final static int PRIORITY_HIGH = 2
fld public final static int RATE_FAST = 0
fld public final static java.lang.String SONAME = "libqb.so.100"
innr public abstract interface static ConnectionAccept
innr public abstract interface static ConnectionEvent
innr public abstract interface static DispatchAdd
innr public abstract interface static DispatchDelete
innr public abstract interface static JobAdd
innr public abstract interface static MessageProcess
innr public abstract interface static Ready
meth public abstract int qb_ipcs_connection_get_buffer_size(long)
meth public abstract int qb_ipcs_connection_stats_get(long,jnr.ffi.Pointer,int)
meth public abstract int qb_ipcs_run(jnr.ffi.Pointer)
meth public abstract int qb_loop_job_add(jnr.ffi.Pointer,int,long,long)
meth public abstract int qb_loop_poll_add(jnr.ffi.Pointer,int,int,int,long,long)
meth public abstract int qb_loop_poll_del(jnr.ffi.Pointer,int)
meth public abstract int qb_loop_poll_mod(jnr.ffi.Pointer,int,int,int,long,long)
meth public abstract jnr.ffi.Pointer qb_ipcs_create(java.lang.String,int,int,jnr.ffi.Pointer)
meth public abstract jnr.ffi.Pointer qb_loop_create()
meth public abstract long qb_ipcs_response_sendv(long,jnr.ffi.Pointer,long)
meth public abstract void qb_ipcs_destroy(jnr.ffi.Pointer)
meth public abstract void qb_ipcs_disconnect(long)
meth public abstract void qb_ipcs_poll_handlers_set(jnr.ffi.Pointer,jnr.ffi.Pointer)
meth public abstract void qb_ipcs_request_rate_limit(jnr.ffi.Pointer,int)
meth public abstract void qb_loop_destroy(jnr.ffi.Pointer)
meth public abstract void qb_loop_run(jnr.ffi.Pointer)
meth public abstract void qb_loop_stop(jnr.ffi.Pointer)

CLSS public abstract interface static org.jpmxcfs.transport.ipc.qb.LibQb$ConnectionAccept
 outer org.jpmxcfs.transport.ipc.qb.LibQb
meth public abstract int call(long,int,int)

CLSS public abstract interface static org.jpmxcfs.transport.ipc.qb.LibQb$ConnectionEvent
 outer org.jpmxcfs.transport.ipc.qb.LibQb
meth public abstract void call(long)

CLSS public abstract interface static org.jpmxcfs.transport.ipc.qb.LibQb$DispatchAdd
 outer org.jpmxcfs.transport.ipc.qb.LibQb
meth public abstract int call(int,int,int,long,long)

CLSS public abstract interface static org.jpmxcfs.transport.ipc.qb.LibQb$DispatchDelete
 outer org.jpmxcfs.transport.ipc.qb.LibQb
meth public abstract int call(int)

CLSS public abstract interface static org.jpmxcfs.transport.ipc.qb.LibQb$JobAdd
 outer org.jpmxcfs.transport.ipc.qb.LibQb
meth public abstract int call(int,long,long)

CLSS public abstract interface static org.jpmxcfs.transport.ipc.qb.LibQb$MessageProcess
 outer org.jpmxcfs.transport.ipc.qb.LibQb
meth public abstract int call(long,jnr.ffi.Pointer,long)

CLSS public abstract interface static org.jpmxcfs.transport.ipc.qb.LibQb$Ready
 outer org.jpmxcfs.transport.ipc.qb.LibQb
meth public abstract int call(int,int,long)

CLSS public abstract interface org.jpmxcfs.transport.ipc.qb.LibQbClient
meth public abstract jnr.ffi.Pointer qb_ipcc_connect(java.lang.String,long)
meth public abstract long qb_ipcc_sendv_recv(jnr.ffi.Pointer,jnr.ffi.Pointer,int,jnr.ffi.Pointer,long,int)
meth public abstract void qb_ipcc_disconnect(jnr.ffi.Pointer)

CLSS public final org.jpmxcfs.transport.ipc.qb.QbConfig
cons public init(java.lang.String,int,int)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int connectionsMax()
meth public int readersGid()
meth public java.lang.String name()
meth public static org.jpmxcfs.transport.ipc.qb.QbConfig named(java.lang.String,int)
supr java.lang.Record
hfds connectionsMax,name,readersGid

CLSS public final org.jpmxcfs.transport.ipc.qb.QbServer
intf java.lang.AutoCloseable
meth public static java.util.Optional<org.jpmxcfs.transport.ipc.qb.QbServer> start(org.jpmxcfs.transport.ipc.qb.QbConfig,org.jpmxcfs.transport.ipc.IpcService) throws java.io.IOException
meth public void close()
supr java.lang.Object
hfds ADDRESS_BYTES,ADDRESS_IN_USE,LOG,NAME_AT,NAME_FREE_WITHIN,SERVICE_ID,STARTING_SUFFIX,START_SECONDS,STOP_MILLIS,STREAM_CLOSE_ON_EXEC,UNIX,config,connections,ipc,libc,qb,service,started,thread

CLSS public final org.jpmxcfs.transport.ipc.qb.StatusClient
cons public init(java.lang.String) throws java.io.IOException
innr public final Connection
meth public org.jpmxcfs.transport.ipc.qb.StatusClient$Connection connect() throws java.io.IOException
supr java.lang.Object
hfds ANSWER_HEADER_BYTES,BUFFER_BYTES,ENOENT,ERROR_AT,GET_STATUS,NAME_BYTES,SET_STATUS,TIMEOUT_MILLIS,buffer,library,service,vector

CLSS public final org.jpmxcfs.transport.ipc.qb.StatusClient$Connection
 outer org.jpmxcfs.transport.ipc.qb.StatusClient
intf java.lang.AutoCloseable
meth public java.util.Optional<byte[]> get(java.lang.String,java.lang.String) throws java.io.IOException
meth public void close()
meth public void set(java.lang.String,byte[]) throws java.io.IOException
supr java.lang.Object
hfds handle

CLSS abstract interface org.jpmxcfs.transport.ipc.qb.package-info

CLSS public abstract interface org.jpmxcfs.transport.libc.LibC
fld public final static int CLOSE_ON_EXEC_NONBLOCKING = 526336
fld public final static java.lang.String SONAME = "libc.so.6"
meth public abstract int bind(int,byte[],int)
meth public abstract int close(int)
meth public abstract int epoll_create1(int)
meth public abstract int epoll_ctl(int,int,int,jnr.ffi.Pointer)
meth public abstract int epoll_wait(int,jnr.ffi.Pointer,int,int)
meth public abstract int eventfd(int,int)
meth public abstract int setsockopt(int,int,int,int[],int)
meth public abstract int socket(int,int,int)
meth public abstract long read(int,byte[],long)
meth public abstract long write(int,byte[],long)
meth public abstract void free(jnr.ffi.Pointer)

CLSS public final org.jpmxcfs.transport.libc.Native
fld public final static jnr.ffi.Runtime RUNTIME
meth public !varargs static jnr.ffi.Pointer pointers(jnr.ffi.Pointer[])
meth public static <%0 extends java.lang.Object> jnr.ffi.Pointer function(java.lang.Class<{%%0}>,{%%0})
meth public static <%0 extends java.lang.Object> {%%0} load(java.lang.Class<{%%0}>,java.lang.String)
meth public static jnr.ffi.Pointer bytes(int)
supr java.lang.Object

CLSS public final org.jpmxcfs.transport.libc.WakeUp
cons public init(org.jpmxcfs.transport.libc.LibC)
meth public int fd()
meth public void clear()
meth public void close()
meth public void wake()
supr java.lang.Object
hfds ONE,fd,isOpen,libc

CLSS abstract interface org.jpmxcfs.transport.libc.package-info

CLSS public final org.jpmxcfs.transport.local.LocalSequencer
cons public init(org.jpmxcfs.log.Journal,org.jpmxcfs.transport.StateMachine,org.jpmxcfs.transport.Durability,java.util.function.UnaryOperator<org.jpmxcfs.log.model.Mutation>)
intf org.jpmxcfs.transport.Sequencer
meth public boolean isQuorate()
meth public boolean isWaiting()
meth public java.util.Optional<java.lang.String> trouble()
meth public org.jpmxcfs.log.model.Outcome submit(org.jpmxcfs.log.model.Mutation,org.jpmxcfs.log.model.Author)
meth public org.jpmxcfs.log.model.Outcome sync()
meth public void close()
meth public void onQuorumChange(java.lang.Runnable)
meth public void watchChanges(org.jpmxcfs.transport.Sequencer$ChangeWatch)
supr java.lang.Object
hfds LOG,NEVER_RETRIED,NODE_ID,TERM,decide,durability,isClosed,journal,lock,machine,quorumListener,trouble,watch

CLSS abstract interface org.jpmxcfs.transport.local.package-info

CLSS public final org.jpmxcfs.transport.netty.EnrolmentClient
meth public static byte[] ask(java.net.InetSocketAddress,byte[],byte[],java.time.Duration) throws java.io.IOException
supr java.lang.Object
hfds LOG

CLSS public abstract interface org.jpmxcfs.transport.netty.EnrolmentService
 anno 0 java.lang.FunctionalInterface()
fld public final static int ANSWER_BYTES_MAX = 65536
fld public final static int REQUEST_BYTES_MAX = 16384
meth public abstract java.util.concurrent.CompletionStage<byte[]> answer(byte[],java.net.InetAddress)
meth public boolean hasLeft(int)

CLSS public final org.jpmxcfs.transport.netty.LinkSettings
cons public init(long,long,long,long,long,long,int)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int queueBytesMax()
meth public long greetingNanos()
meth public long handshakeNanos()
meth public long patienceNanos()
meth public long pingNanos()
meth public long silenceNanos()
meth public long strandedNanos()
meth public static org.jpmxcfs.transport.netty.LinkSettings defaults()
supr java.lang.Record
hfds ENROLMENT_NANOS,QUIET_NANOS,RETRY_NANOS_MAX,RETRY_NANOS_MIN,UNIDENTIFIED_MAX,greetingNanos,handshakeNanos,patienceNanos,pingNanos,queueBytesMax,silenceNanos,strandedNanos

CLSS public final org.jpmxcfs.transport.netty.LoopThread
cons public init(java.lang.String)
intf java.lang.AutoCloseable
meth public java.util.concurrent.ScheduledExecutorService executor()
meth public void close()
supr java.lang.Object
hfds STOP_MILLIS_MAX,group,loop

CLSS public final org.jpmxcfs.transport.netty.NettyLinks
cons public init(org.jpmxcfs.transport.netty.LoopThread,org.jpmxcfs.transport.raft.node.LinkIdentity,java.net.InetSocketAddress,org.jpmxcfs.transport.netty.LinkSettings,org.jpmxcfs.transport.raft.node.LinkListener,org.jpmxcfs.transport.netty.EnrolmentService) throws java.io.IOException
intf java.lang.AutoCloseable
intf org.jpmxcfs.transport.raft.node.Links
meth public boolean lacksRelay(int)
meth public java.net.InetSocketAddress address()
meth public java.util.Map<java.lang.Integer,org.jpmxcfs.transport.raft.node.LinkStatus> status()
meth public java.util.Optional<java.lang.String> dateTrouble()
meth public void close()
meth public void connect(java.util.List<org.jpmxcfs.log.model.Member>)
meth public void flush()
meth public void listenOn(java.util.Set<java.net.InetAddress>)
meth public void publish(java.lang.String,byte[])
meth public void send(int,org.jpmxcfs.transport.raft.wire.Message)
meth public void setAddresses(java.util.Map<java.lang.Integer,java.util.List<org.jpmxcfs.log.model.LinkAddress>>,java.util.Map<java.lang.Integer,java.util.List<org.jpmxcfs.log.model.LinkAddress>>)
supr java.lang.Object
hfds AWAKE_TICK_NANOS,BUSY_TICK_NANOS,CLOSE_SECONDS_MAX,GAP_NANOS_MAX,IDLE_TICK_NANOS,KEYS_MAX,LOG,NAMES_MAX,SECURING_MAX,addresses,byId,closed,codec,detours,enrolment,hasMembers,identity,incarnation,isTickSoon,knowsRelay,lastLinkedNanos,listener,log,loop,members,nanos,nextTick,probe,probeCount,probedNanos,random,resolver,settings,sockets,status,tickedNanos,tls,unflushed,unidentified,unpublished,values

CLSS abstract interface org.jpmxcfs.transport.netty.package-info

CLSS abstract interface org.jpmxcfs.transport.package-info

CLSS public final org.jpmxcfs.transport.pki.Authority
fld public final static int DAYS = 7300
fld public final static int NODE_DAYS = 3650
meth public java.security.PrivateKey key()
meth public java.security.cert.X509Certificate certificate()
meth public java.security.cert.X509Certificate issue(java.lang.String,java.security.PublicKey,int,java.time.InstantSource)
meth public java.security.cert.X509Certificate issue(java.util.List<java.lang.String>,java.security.PublicKey,int,java.time.InstantSource)
meth public java.security.cert.X509Certificate renew(java.security.cert.X509Certificate,java.time.InstantSource)
meth public org.jpmxcfs.transport.pki.Authority renewed(java.time.InstantSource)
meth public static org.jpmxcfs.transport.pki.Authority create(java.lang.String,java.security.SecureRandom,java.time.InstantSource)
meth public static org.jpmxcfs.transport.pki.Authority of(java.security.PrivateKey,java.security.cert.X509Certificate,java.security.SecureRandom) throws org.jpmxcfs.transport.pki.PkiException
supr java.lang.Object
hfds CLOCK_MARGIN,SERIAL_BITS,certificate,key,random

CLSS public final org.jpmxcfs.transport.pki.Certificates
fld public final static int FINGERPRINT_BYTES = 32
meth public static boolean isIssuedBy(java.security.cert.X509Certificate,java.security.cert.X509Certificate)
meth public static boolean isRenewalDue(java.security.cert.X509Certificate,java.time.InstantSource)
meth public static byte[] fingerprint(java.security.cert.X509Certificate)
meth public static java.lang.String commonName(java.security.cert.X509Certificate)
meth public static java.util.List<java.lang.String> nodeNames(java.security.cert.X509Certificate)
supr java.lang.Object
hfds RENEWED_BEFORE

CLSS public final org.jpmxcfs.transport.pki.CmsReader
meth public java.util.Optional<java.io.InputStream> open(java.io.InputStream) throws java.io.IOException
meth public static org.jpmxcfs.transport.pki.CmsReader withKey(javax.crypto.SecretKey)
meth public static org.jpmxcfs.transport.pki.CmsReader withPassphrase(char[])
meth public static org.jpmxcfs.transport.pki.CmsReader withPrivateKey(java.security.PrivateKey)
supr java.lang.Object
hfds kind,recipient

CLSS public final org.jpmxcfs.transport.pki.CmsWriter
cons public init(java.security.SecureRandom)
meth public java.io.OutputStream open(java.io.OutputStream) throws java.io.IOException
meth public void addCertificate(java.security.cert.X509Certificate) throws org.jpmxcfs.transport.pki.PkiException
meth public void addKey(javax.crypto.SecretKey)
meth public void addPassphrase(char[])
supr java.lang.Object
hfds CHUNK_BYTES,KEY_NAME,PASSPHRASE_ROUNDS,SALT_BYTES,generator,random

CLSS public final org.jpmxcfs.transport.pki.KeyMatch
meth public static boolean isMismatch(byte[],byte[])
supr java.lang.Object
hfds KEY

CLSS public final org.jpmxcfs.transport.pki.Keys
meth public static boolean belong(java.security.PrivateKey,java.security.cert.X509Certificate)
meth public static java.security.KeyPair generate(java.security.SecureRandom)
meth public static java.security.PublicKey decodePublic(byte[]) throws org.jpmxcfs.transport.pki.PkiException
supr java.lang.Object
hfds ALGORITHM,CURVE,CURVE_BITS,SIGNATURE

CLSS public final org.jpmxcfs.transport.pki.NodeName
meth public static boolean isValid(java.lang.String)
supr java.lang.Object
hfds LABEL

CLSS public final org.jpmxcfs.transport.pki.Pem
meth public static java.lang.String of(java.security.PrivateKey)
meth public static java.lang.String of(java.security.cert.X509Certificate)
meth public static java.security.PrivateKey privateKey(java.lang.String,java.lang.String) throws org.jpmxcfs.transport.pki.PkiException
meth public static java.security.PrivateKey rsaKey(java.lang.String,java.lang.String) throws org.jpmxcfs.transport.pki.PkiException
meth public static java.security.cert.X509Certificate certificate(java.lang.String,java.lang.String) throws org.jpmxcfs.transport.pki.PkiException
supr java.lang.Object
hfds CERTIFICATE,LINES,PRIVATE_KEY

CLSS public final org.jpmxcfs.transport.pki.PkiException
supr org.jpmxcfs.log.util.UserException
hfds serialVersionUID

CLSS abstract interface org.jpmxcfs.transport.pki.package-info

CLSS public abstract interface org.jpmxcfs.transport.raft.core.Arbiter
meth public abstract long newestRequestId(int)
meth public abstract org.jpmxcfs.log.model.Mutation decide(org.jpmxcfs.log.model.Mutation)

CLSS public final org.jpmxcfs.transport.raft.core.ContradictionException
meth public long fromIndex()
supr java.lang.IllegalStateException
hfds fromIndex,serialVersionUID

CLSS public final org.jpmxcfs.transport.raft.core.Identity
cons public init(int,long,long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int self()
meth public long firstRequestId()
meth public long incarnation()
supr java.lang.Record
hfds firstRequestId,incarnation,self

CLSS public abstract interface org.jpmxcfs.transport.raft.core.Input
innr public final static AwaitApplied
innr public final static Connected
innr public final static DropAllowed
innr public final static Persisted
innr public final static Received
innr public final static SnapshotFailed
innr public final static SnapshotInstalled
innr public final static SnapshotTaken
innr public final static Submitted
innr public final static Tick
innr public final static TransferLeadership
innr public final static Wanted

CLSS public final static org.jpmxcfs.transport.raft.core.Input$AwaitApplied
 outer org.jpmxcfs.transport.raft.core.Input
cons public init(long,int)
intf org.jpmxcfs.transport.raft.core.Input
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int node()
meth public long waitId()
supr java.lang.Record
hfds node,waitId

CLSS public final static org.jpmxcfs.transport.raft.core.Input$Connected
 outer org.jpmxcfs.transport.raft.core.Input
cons public init(int)
intf org.jpmxcfs.transport.raft.core.Input
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int node()
supr java.lang.Record
hfds node

CLSS public final static org.jpmxcfs.transport.raft.core.Input$DropAllowed
 outer org.jpmxcfs.transport.raft.core.Input
cons public init(long)
intf org.jpmxcfs.transport.raft.core.Input
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long index()
supr java.lang.Record
hfds index

CLSS public final static org.jpmxcfs.transport.raft.core.Input$Persisted
 outer org.jpmxcfs.transport.raft.core.Input
cons public init(long)
intf org.jpmxcfs.transport.raft.core.Input
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long ticket()
supr java.lang.Record
hfds ticket

CLSS public final static org.jpmxcfs.transport.raft.core.Input$Received
 outer org.jpmxcfs.transport.raft.core.Input
cons public init(int,org.jpmxcfs.transport.raft.wire.Message)
intf org.jpmxcfs.transport.raft.core.Input
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int from()
meth public org.jpmxcfs.transport.raft.wire.Message message()
supr java.lang.Record
hfds from,message

CLSS public final static org.jpmxcfs.transport.raft.core.Input$SnapshotFailed
 outer org.jpmxcfs.transport.raft.core.Input
cons public init()
intf org.jpmxcfs.transport.raft.core.Input
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
supr java.lang.Record

CLSS public final static org.jpmxcfs.transport.raft.core.Input$SnapshotInstalled
 outer org.jpmxcfs.transport.raft.core.Input
cons public init(org.jpmxcfs.log.model.SnapshotMetadata,boolean)
intf org.jpmxcfs.transport.raft.core.Input
meth public boolean usable()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public org.jpmxcfs.log.model.SnapshotMetadata mark()
supr java.lang.Record
hfds mark,usable

CLSS public final static org.jpmxcfs.transport.raft.core.Input$SnapshotTaken
 outer org.jpmxcfs.transport.raft.core.Input
cons public init(long,long,byte[])
intf org.jpmxcfs.transport.raft.core.Input
meth public byte[] digest()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long index()
meth public long totalBytes()
supr java.lang.Record
hfds digest,index,totalBytes

CLSS public final static org.jpmxcfs.transport.raft.core.Input$Submitted
 outer org.jpmxcfs.transport.raft.core.Input
cons public init(java.util.List<org.jpmxcfs.transport.raft.core.Submission>)
intf org.jpmxcfs.transport.raft.core.Input
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<org.jpmxcfs.transport.raft.core.Submission> submissions()
supr java.lang.Record
hfds submissions

CLSS public final static org.jpmxcfs.transport.raft.core.Input$Tick
 outer org.jpmxcfs.transport.raft.core.Input
cons public init()
intf org.jpmxcfs.transport.raft.core.Input
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
supr java.lang.Record

CLSS public final static org.jpmxcfs.transport.raft.core.Input$TransferLeadership
 outer org.jpmxcfs.transport.raft.core.Input
cons public init()
intf org.jpmxcfs.transport.raft.core.Input
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
supr java.lang.Record

CLSS public final static org.jpmxcfs.transport.raft.core.Input$Wanted
 outer org.jpmxcfs.transport.raft.core.Input
cons public init(java.util.List<org.jpmxcfs.log.model.Member>)
intf org.jpmxcfs.transport.raft.core.Input
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<org.jpmxcfs.log.model.Member> members()
supr java.lang.Record
hfds members

CLSS public final org.jpmxcfs.transport.raft.core.Log
meth public boolean hasUndelivered()
meth public long committedIndex()
meth public long deliveredIndex()
meth public long lastIndex()
meth public long termAt(long)
meth public org.jpmxcfs.log.model.SnapshotMetadata mark()
meth public org.jpmxcfs.transport.raft.core.LogOutline outline()
supr java.lang.Object
hfds DELIVERY_COUNT_MAX,UNKNOWN,committedIndex,deliveredIndex,deliveryBytesMax,durableIndex,isInstalling,lastIndex,lastTicket,mark,membership,source,tail,tailBytes,tailBytesMax,terms

CLSS public final org.jpmxcfs.transport.raft.core.LogOutline
cons public init(long,java.util.List<org.jpmxcfs.transport.raft.core.LogOutline$TermStart>,java.util.List<org.jpmxcfs.transport.raft.core.LogOutline$MembersSince>)
innr public final static MembersSince
innr public final static TermStart
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<org.jpmxcfs.transport.raft.core.LogOutline$MembersSince> members()
meth public java.util.List<org.jpmxcfs.transport.raft.core.LogOutline$TermStart> terms()
meth public long index()
meth public long lastTerm()
meth public org.jpmxcfs.log.model.SnapshotMetadata markAt(long)
supr java.lang.Record
hfds index,members,terms

CLSS public final static org.jpmxcfs.transport.raft.core.LogOutline$MembersSince
 outer org.jpmxcfs.transport.raft.core.LogOutline
cons public init(long,java.util.List<org.jpmxcfs.log.model.Member>)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<org.jpmxcfs.log.model.Member> members()
meth public long index()
supr java.lang.Record
hfds index,members

CLSS public final static org.jpmxcfs.transport.raft.core.LogOutline$TermStart
 outer org.jpmxcfs.transport.raft.core.LogOutline
cons public init(long,long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long index()
meth public long term()
supr java.lang.Record
hfds index,term

CLSS public abstract interface org.jpmxcfs.transport.raft.core.QuorumLease
fld public final static org.jpmxcfs.transport.raft.core.QuorumLease NONE
fld public final static org.jpmxcfs.transport.raft.core.QuorumLease UNLIMITED
innr public final static Constant
innr public final static Until
meth public abstract boolean holdsAt(long)

CLSS public final static org.jpmxcfs.transport.raft.core.QuorumLease$Constant
 outer org.jpmxcfs.transport.raft.core.QuorumLease
cons public init(boolean)
intf org.jpmxcfs.transport.raft.core.QuorumLease
meth public boolean holds()
meth public boolean holdsAt(long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
supr java.lang.Record
hfds holds

CLSS public final static org.jpmxcfs.transport.raft.core.QuorumLease$Until
 outer org.jpmxcfs.transport.raft.core.QuorumLease
cons public init(long)
intf org.jpmxcfs.transport.raft.core.QuorumLease
meth public boolean holdsAt(long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long endNanos()
supr java.lang.Record
hfds endNanos

CLSS public final org.jpmxcfs.transport.raft.core.RaftSettings
cons public init(int,int,int,int,int,int,int)
fld public final static int REQUEST_COUNT_MAX = 1024
fld public final static long BEHIND_NANOS_MAX = 1000000000
fld public final static long ELECTION_NANOS_MAX = 600000000
fld public final static long ELECTION_NANOS_MIN = 300000000
fld public final static long HEARTBEAT_NANOS = 150000000
fld public final static long LEASE_NANOS = 10000000000
fld public final static long LOST_NANOS = 12500000000
fld public final static long NOTICE_NANOS = 2000000
fld public final static long RECEIPT_NANOS_MAX = 11000000000
fld public final static long RETRY_NANOS = 500000000
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int backlogBytesMax()
meth public int batchBytesMax()
meth public int batchCountMax()
meth public int chunkBytesMax()
meth public int requestCountMax()
meth public int tailBytesMax()
meth public int windowBytesMax()
meth public static org.jpmxcfs.transport.raft.core.RaftSettings defaults()
supr java.lang.Record
hfds NANOS_PER_MILLI,backlogBytesMax,batchBytesMax,batchCountMax,chunkBytesMax,requestCountMax,tailBytesMax,windowBytesMax

CLSS public final org.jpmxcfs.transport.raft.core.RecoveryDoubt
meth public boolean wasOverdue()
meth public org.jpmxcfs.log.Doubt doubt()
supr java.lang.Object
hfds NONE,WAIT_NANOS_MAX,doubt,incarnation,overdue,settled,target,waitsSinceNanos

CLSS public final org.jpmxcfs.transport.raft.core.Replica
cons public init(org.jpmxcfs.transport.raft.core.Identity,org.jpmxcfs.transport.raft.core.RaftSettings,org.jpmxcfs.transport.raft.core.ReplicaRecovery,org.jpmxcfs.transport.raft.core.Source,org.jpmxcfs.transport.raft.core.Arbiter,java.util.random.RandomGenerator,long)
meth public boolean acceptsChanges()
meth public boolean isQuorate()
meth public int requestCount()
meth public java.util.List<org.jpmxcfs.log.model.Member> members()
meth public long restNanos(long)
meth public org.jpmxcfs.transport.raft.core.Log log()
meth public org.jpmxcfs.transport.raft.core.QuorumLease lease()
meth public org.jpmxcfs.transport.raft.core.QuorumLease readLease()
meth public org.jpmxcfs.transport.raft.core.RecoveryDoubt recoveryDoubt()
meth public org.jpmxcfs.transport.raft.core.Step step(org.jpmxcfs.transport.raft.core.Input,long)
meth public org.jpmxcfs.transport.raft.core.TermState termState()
meth public org.jpmxcfs.transport.raft.wire.Message$Stopped lastMessage()
supr java.lang.Object
hfds PAUSE_NANOS_MAX,contact,follower,hasSavedBallot,hasStepped,leader,log,receipts,reconfiguration,recoveryDoubt,snapshotSender,steppedAtNanos,submissions,suspendedNanos,termState,timeouts

CLSS public final org.jpmxcfs.transport.raft.core.ReplicaRecovery
cons public init(org.jpmxcfs.log.Ballot,org.jpmxcfs.log.model.SnapshotMetadata,long,long,org.jpmxcfs.log.Doubt)
meth public void accept(org.jpmxcfs.log.model.Entry)
meth public void skip(org.jpmxcfs.transport.raft.core.LogOutline)
supr java.lang.Object
hfds appliedIndex,ballot,committedIndex,doubt,lastIndex,mark,membership,terms

CLSS public final org.jpmxcfs.transport.raft.core.RequestNumbers
cons public init(org.jpmxcfs.transport.raft.core.Identity,org.jpmxcfs.transport.raft.core.Arbiter)
meth public long next()
supr java.lang.Object
hfds arbiter,identity,next

CLSS public final !enum org.jpmxcfs.transport.raft.core.Role
fld public final static org.jpmxcfs.transport.raft.core.Role CANDIDATE
fld public final static org.jpmxcfs.transport.raft.core.Role FOLLOWER
fld public final static org.jpmxcfs.transport.raft.core.Role LEADER
fld public final static org.jpmxcfs.transport.raft.core.Role PRE_CANDIDATE
meth public static org.jpmxcfs.transport.raft.core.Role valueOf(java.lang.String)
meth public static org.jpmxcfs.transport.raft.core.Role[] values()
supr java.lang.Enum<org.jpmxcfs.transport.raft.core.Role>

CLSS public abstract interface org.jpmxcfs.transport.raft.core.Source
meth public abstract byte[] snapshotBytes(org.jpmxcfs.log.model.SnapshotMetadata,long,int)
meth public abstract java.util.List<org.jpmxcfs.log.model.Entry> entries(long,int,int)
meth public boolean isDurableAtOnce()

CLSS public final org.jpmxcfs.transport.raft.core.Step
innr public abstract interface static Storage
innr public abstract interface static World
meth public <%0 extends java.lang.Exception> void carryOut(org.jpmxcfs.transport.raft.core.Step$Storage<{%%0}>,org.jpmxcfs.transport.raft.core.Step$World<{%%0}>) throws {%%0}
supr java.lang.Object
hfds ballot,chunk,deliver,droppedUpTo,installed,nowNanos,persist,recordsTrust,refuse,release,restartAt,send,takesSnapshot,ticket,truncateFrom
hcls Delivery,Outgoing,Refused

CLSS public abstract interface static org.jpmxcfs.transport.raft.core.Step$Storage<%0 extends java.lang.Exception>
 outer org.jpmxcfs.transport.raft.core.Step
meth public abstract void append(org.jpmxcfs.log.model.Entry) throws {org.jpmxcfs.transport.raft.core.Step$Storage%0}
meth public abstract void dropUpTo(org.jpmxcfs.log.model.SnapshotMetadata) throws {org.jpmxcfs.transport.raft.core.Step$Storage%0}
meth public abstract void recordTrust() throws {org.jpmxcfs.transport.raft.core.Step$Storage%0}
meth public abstract void restartAt(org.jpmxcfs.log.model.SnapshotMetadata) throws {org.jpmxcfs.transport.raft.core.Step$Storage%0}
meth public abstract void saveBallot(org.jpmxcfs.log.Ballot) throws {org.jpmxcfs.transport.raft.core.Step$Storage%0}
meth public abstract void store(org.jpmxcfs.transport.raft.wire.Message$SnapshotChunk) throws {org.jpmxcfs.transport.raft.core.Step$Storage%0}
meth public abstract void truncateFrom(long) throws {org.jpmxcfs.transport.raft.core.Step$Storage%0}

CLSS public abstract interface static org.jpmxcfs.transport.raft.core.Step$World<%0 extends java.lang.Exception>
 outer org.jpmxcfs.transport.raft.core.Step
meth public abstract void deliver(org.jpmxcfs.log.model.Entry,long)
meth public abstract void installSnapshot(org.jpmxcfs.log.model.SnapshotMetadata)
meth public abstract void persist(long)
meth public abstract void refuse(long,org.jpmxcfs.log.model.Refusal)
meth public abstract void send(int,org.jpmxcfs.transport.raft.wire.Message)
meth public abstract void takeSnapshot()
meth public void release(long)
meth public void stored() throws {org.jpmxcfs.transport.raft.core.Step$World%0}

CLSS public final org.jpmxcfs.transport.raft.core.Submission
cons public init(org.jpmxcfs.transport.raft.wire.ClientRequest,long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long deadlineNanos()
meth public org.jpmxcfs.transport.raft.wire.ClientRequest request()
supr java.lang.Record
hfds deadlineNanos,request

CLSS public final org.jpmxcfs.transport.raft.core.TermState
meth public int leader()
meth public long term()
meth public org.jpmxcfs.transport.raft.core.Role role()
supr java.lang.Object
hfds ballot,deferredTo,electionAtNanos,leader,leaderHeardNanos,leaderTimeoutNanos,log,openedNanos,preVotes,random,recoveryDoubt,requestedNanos,role,self,timeouts,undisturbedUntilNanos,votes

CLSS public final org.jpmxcfs.transport.raft.core.Weight
meth public static int of(org.jpmxcfs.log.model.Entry)
meth public static int of(org.jpmxcfs.log.model.Mutation,org.jpmxcfs.log.model.Author)
supr java.lang.Object
hfds FIXED_BYTES,MEMBER_BYTES

CLSS abstract interface org.jpmxcfs.transport.raft.core.package-info

CLSS public final org.jpmxcfs.transport.raft.node.Alarm
cons public init(java.util.concurrent.ScheduledExecutorService,java.lang.Runnable)
meth public void clear()
meth public void set(long,long)
supr java.lang.Object
hfds atNanos,pending,task,thread

CLSS public final org.jpmxcfs.transport.raft.node.ClusterConfig
cons public init(int,java.nio.file.Path,org.jpmxcfs.transport.Durability,long)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int self()
meth public java.nio.file.Path directory()
meth public long submitNanos()
meth public org.jpmxcfs.transport.Durability durability()
meth public static org.jpmxcfs.transport.raft.node.ClusterConfig of(int,java.nio.file.Path,org.jpmxcfs.transport.Durability)
supr java.lang.Record
hfds directory,durability,self,submitNanos

CLSS public abstract interface org.jpmxcfs.transport.raft.node.ClusterListener
meth public void changed(org.jpmxcfs.transport.raft.node.ClusterStatus)
meth public void contradicted(long)

CLSS public final org.jpmxcfs.transport.raft.node.ClusterSequencer
cons public init(org.jpmxcfs.transport.raft.node.ClusterConfig,org.jpmxcfs.log.Journal,org.jpmxcfs.transport.raft.node.ReplicatedState,org.jpmxcfs.transport.raft.node.MarkFile,org.jpmxcfs.transport.raft.node.RollbackDetector,java.util.concurrent.ScheduledExecutorService,org.jpmxcfs.transport.raft.node.NodeEnvironment)
intf org.jpmxcfs.transport.Sequencer
intf org.jpmxcfs.transport.raft.node.LinkListener
meth public boolean acceptsChanges()
meth public boolean isBehind()
meth public boolean isQuorate()
meth public boolean isWaiting()
meth public boolean transferLeadership()
meth public int electionsLastDay()
meth public int quorumLossesLastDay()
meth public java.util.Optional<java.lang.String> trouble()
meth public java.util.concurrent.CompletableFuture<java.util.Set<java.lang.Long>> carriedOut(java.util.Set<java.lang.Long>)
meth public org.jpmxcfs.log.model.Outcome submit(org.jpmxcfs.log.model.Mutation,org.jpmxcfs.log.model.Author)
meth public org.jpmxcfs.log.model.Outcome sync()
meth public org.jpmxcfs.transport.raft.node.ClusterStatus status()
meth public void allowDropUpTo(long)
meth public void awaitCurrent()
meth public void changed(int,boolean)
meth public void close()
meth public void halt()
meth public void onQuorumChange(java.lang.Runnable)
meth public void prepareStop()
meth public void received(int,org.jpmxcfs.transport.raft.wire.Message)
meth public void restart() throws java.io.IOException
meth public void setTargets(java.util.function.ToIntFunction<org.jpmxcfs.log.model.Mutation>)
meth public void setWantedMembers(java.util.List<org.jpmxcfs.log.model.Member>)
meth public void start(org.jpmxcfs.transport.raft.node.Links,org.jpmxcfs.transport.raft.node.ClusterListener) throws java.io.IOException
meth public void suspend(java.lang.String)
meth public void watchChanges(org.jpmxcfs.transport.Sequencer$ChangeWatch)
supr java.lang.Object
hfds GRACE_NANOS,STALLED,STOPPING_NANOS,STOP_SECONDS_MAX,TRANSFER_SECONDS_MAX,callers,closed,config,environment,isStopping,journal,loop,quorum,quorumListener,suspension,targets,watch

CLSS public final org.jpmxcfs.transport.raft.node.ClusterStatus
cons public init(int,boolean,long,org.jpmxcfs.transport.raft.core.Role,int,java.util.List<org.jpmxcfs.log.model.Member>,long,long,long,org.jpmxcfs.log.Doubt,boolean,java.lang.String)
meth public boolean doubtful()
meth public boolean quorate()
meth public boolean waitedInVain()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int leader()
meth public int self()
meth public java.lang.String labelOf(int)
meth public java.lang.String nameOf(int)
meth public java.lang.String trouble()
meth public java.util.List<org.jpmxcfs.log.model.Member> members()
meth public long appliedIndex()
meth public long committedIndex()
meth public long lastIndex()
meth public long term()
meth public org.jpmxcfs.log.Doubt doubt()
meth public org.jpmxcfs.transport.raft.core.Role role()
supr java.lang.Record
hfds appliedIndex,committedIndex,doubt,lastIndex,leader,members,quorate,role,self,term,trouble,waitedInVain

CLSS public final org.jpmxcfs.transport.raft.node.LinkIdentity
cons public init(java.lang.String,int,java.lang.String,java.security.PrivateKey,java.security.cert.X509Certificate,java.security.cert.X509Certificate)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int nodeId()
meth public java.lang.String clusterId()
meth public java.lang.String nodeName()
meth public java.security.PrivateKey key()
meth public java.security.cert.X509Certificate authority()
meth public java.security.cert.X509Certificate certificate()
supr java.lang.Record
hfds authority,certificate,clusterId,key,nodeId,nodeName

CLSS public abstract interface org.jpmxcfs.transport.raft.node.LinkListener
meth public abstract void received(int,org.jpmxcfs.transport.raft.wire.Message)
meth public void changed(int,boolean)
meth public void published(int,java.lang.String,byte[])
meth public void restarted(int)

CLSS public final org.jpmxcfs.transport.raft.node.LinkStatus
cons public init(boolean,long,java.lang.String,boolean,boolean,java.util.List<org.jpmxcfs.transport.raft.node.LinkStatus$Path>,java.util.List<org.jpmxcfs.transport.raft.node.LinkStatus$Path>)
innr public final static Path
meth public boolean isRefused()
meth public boolean isSinglePath()
meth public boolean isUp()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String fault()
meth public java.util.List<org.jpmxcfs.transport.raft.node.LinkStatus$Path> detours()
meth public java.util.List<org.jpmxcfs.transport.raft.node.LinkStatus$Path> paths()
meth public long roundTripNanos()
supr java.lang.Record
hfds detours,fault,isRefused,isSinglePath,isUp,paths,roundTripNanos

CLSS public final static org.jpmxcfs.transport.raft.node.LinkStatus$Path
 outer org.jpmxcfs.transport.raft.node.LinkStatus
cons public init(org.jpmxcfs.log.model.LinkAddress,boolean,java.lang.String)
cons public init(org.jpmxcfs.log.model.LinkAddress,boolean,java.lang.String,boolean)
meth public boolean dropsLargePackets()
meth public boolean isUp()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.lang.String fault()
meth public org.jpmxcfs.log.model.LinkAddress address()
supr java.lang.Record
hfds address,dropsLargePackets,fault,isUp

CLSS public abstract interface org.jpmxcfs.transport.raft.node.Links
meth public abstract void connect(java.util.List<org.jpmxcfs.log.model.Member>)
meth public abstract void flush()
meth public abstract void send(int,org.jpmxcfs.transport.raft.wire.Message)

CLSS public final org.jpmxcfs.transport.raft.node.MarkFile
meth public boolean isGivenUp(long)
meth public boolean isNewcomer()
meth public java.util.Optional<org.jpmxcfs.log.model.SnapshotMetadata> installing()
meth public long settle(org.jpmxcfs.log.Journal,long) throws java.io.IOException
meth public org.jpmxcfs.log.model.SnapshotMetadata mark()
meth public static org.jpmxcfs.transport.raft.node.MarkFile found(java.nio.file.Path,org.jpmxcfs.log.model.SnapshotMetadata) throws java.io.IOException
meth public static org.jpmxcfs.transport.raft.node.MarkFile join(java.nio.file.Path) throws java.io.IOException
meth public static org.jpmxcfs.transport.raft.node.MarkFile open(java.nio.file.Path) throws java.io.IOException
meth public void copyTo(java.nio.file.Path) throws java.io.IOException
meth public void rejoin() throws java.io.IOException
supr java.lang.Object
hfds MAPPER,NO_ENTRIES,REQUEST_IDS,VERSION,content,file
hcls Content

CLSS public final org.jpmxcfs.transport.raft.node.NodeEnvironment
cons public init(java.util.function.LongSupplier,java.util.function.LongSupplier,java.util.random.RandomGenerator)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.function.LongSupplier clockMillis()
meth public java.util.function.LongSupplier nanoClock()
meth public java.util.random.RandomGenerator random()
meth public static org.jpmxcfs.transport.raft.node.NodeEnvironment ofMachine()
supr java.lang.Record
hfds clockMillis,nanoClock,random

CLSS public final org.jpmxcfs.transport.raft.node.PipelinedArbiter
cons public init(org.jpmxcfs.transport.raft.core.Arbiter,java.util.function.LongSupplier,java.util.function.LongSupplier,java.util.function.LongUnaryOperator)
intf org.jpmxcfs.transport.raft.core.Arbiter
meth public long newestRequestId(int)
meth public org.jpmxcfs.log.model.Mutation decide(org.jpmxcfs.log.model.Mutation)
supr java.lang.Object
hfds PATHS_MAX,REFUSED,anyPathIndex,appliedIndex,lastIndex,renamed,state,terms,written

CLSS public final org.jpmxcfs.transport.raft.node.Presence
cons public init()
cons public init(java.util.function.LongSupplier)
meth public boolean hasLinks()
meth public boolean isOnline(int)
meth public boolean isPresumedOnline(int)
meth public boolean mayHaveQuorum(int)
meth public void announced(int,boolean)
meth public void linkChanged(int,boolean)
meth public void restarted(int)
supr java.lang.Object
hfds UNLINKED_NANOS_MAX,contactNanos,linked,nanoClock,quorate,startNanos

CLSS public abstract interface org.jpmxcfs.transport.raft.node.ReplicatedState
intf org.jpmxcfs.transport.StateMachine
intf org.jpmxcfs.transport.raft.core.Arbiter
meth public abstract boolean isDone(int,long)
meth public abstract long appliedIndex()
meth public abstract long copyTo(java.nio.file.Path) throws java.io.IOException
meth public abstract void install(java.nio.file.Path,long) throws java.io.IOException

CLSS public final org.jpmxcfs.transport.raft.node.RollbackDetector
meth public static org.jpmxcfs.transport.raft.node.RollbackDetector open(java.nio.file.Path,java.nio.file.Path,java.nio.file.Path,org.jpmxcfs.log.Journal,boolean) throws java.io.IOException
meth public void stopped()
supr java.lang.Object
hfds BYTES,INDEX,LOG,MAPPER,TERM,TRUSTED,UNKNOWN,VOTE,inMemory,onDisk
hcls Note

CLSS abstract interface org.jpmxcfs.transport.raft.node.package-info

CLSS public final org.jpmxcfs.transport.raft.wire.ClientRequest
cons public init(long,long,org.jpmxcfs.log.model.Author,org.jpmxcfs.log.model.Mutation)
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long id()
meth public long timeMillis()
meth public org.jpmxcfs.log.model.Author by()
meth public org.jpmxcfs.log.model.Mutation mutation()
supr java.lang.Record
hfds by,id,mutation,timeMillis

CLSS public abstract interface org.jpmxcfs.transport.raft.wire.Message
innr public final static Append
innr public final static AppendReply
innr public final static AppliedQuery
innr public final static AppliedReply
innr public final static CampaignNow
innr public final static Committed
innr public final static Forward
innr public final static Heartbeat
innr public final static HeartbeatReply
innr public final static RelayQuery
innr public final static RelayReply
innr public final static SnapshotChunk
innr public final static SnapshotReply
innr public final static Stopped
innr public final static VoteReply
innr public final static VoteRequest
meth public abstract long term()

CLSS public final static org.jpmxcfs.transport.raft.wire.Message$Append
 outer org.jpmxcfs.transport.raft.wire.Message
cons public init(long,long,long,long,long,long,long,java.util.List<org.jpmxcfs.log.model.Entry>)
intf org.jpmxcfs.transport.raft.wire.Message
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<org.jpmxcfs.log.model.Entry> entries()
meth public long committed()
meth public long echo()
meth public long lastIndex()
meth public long prevIndex()
meth public long prevTerm()
meth public long stored()
meth public long term()
supr java.lang.Record
hfds committed,echo,entries,lastIndex,prevIndex,prevTerm,stored,term

CLSS public final static org.jpmxcfs.transport.raft.wire.Message$AppendReply
 outer org.jpmxcfs.transport.raft.wire.Message
cons public init(long,boolean,long,long,long,long,boolean,long)
intf org.jpmxcfs.transport.raft.wire.Message
meth public boolean accepted()
meth public boolean doubtful()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long committed()
meth public long incarnation()
meth public long index()
meth public long indexTerm()
meth public long prevIndex()
meth public long term()
supr java.lang.Record
hfds accepted,committed,doubtful,incarnation,index,indexTerm,prevIndex,term

CLSS public final static org.jpmxcfs.transport.raft.wire.Message$AppliedQuery
 outer org.jpmxcfs.transport.raft.wire.Message
cons public init(long,long)
intf org.jpmxcfs.transport.raft.wire.Message
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long index()
meth public long term()
supr java.lang.Record
hfds index,term

CLSS public final static org.jpmxcfs.transport.raft.wire.Message$AppliedReply
 outer org.jpmxcfs.transport.raft.wire.Message
cons public init(long,long)
intf org.jpmxcfs.transport.raft.wire.Message
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long index()
meth public long term()
supr java.lang.Record
hfds index,term

CLSS public final static org.jpmxcfs.transport.raft.wire.Message$CampaignNow
 outer org.jpmxcfs.transport.raft.wire.Message
cons public init(long)
intf org.jpmxcfs.transport.raft.wire.Message
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long term()
supr java.lang.Record
hfds term

CLSS public final static org.jpmxcfs.transport.raft.wire.Message$Committed
 outer org.jpmxcfs.transport.raft.wire.Message
cons public init(long,long)
intf org.jpmxcfs.transport.raft.wire.Message
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long committed()
meth public long term()
supr java.lang.Record
hfds committed,term

CLSS public final static org.jpmxcfs.transport.raft.wire.Message$Forward
 outer org.jpmxcfs.transport.raft.wire.Message
cons public init(long,java.util.List<org.jpmxcfs.transport.raft.wire.ClientRequest>)
intf org.jpmxcfs.transport.raft.wire.Message
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public java.util.List<org.jpmxcfs.transport.raft.wire.ClientRequest> requests()
meth public long term()
supr java.lang.Record
hfds requests,term

CLSS public final static org.jpmxcfs.transport.raft.wire.Message$Heartbeat
 outer org.jpmxcfs.transport.raft.wire.Message
cons public init(long,long,long,long)
intf org.jpmxcfs.transport.raft.wire.Message
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long committed()
meth public long echo()
meth public long lastIndex()
meth public long term()
supr java.lang.Record
hfds committed,echo,lastIndex,term

CLSS public final static org.jpmxcfs.transport.raft.wire.Message$HeartbeatReply
 outer org.jpmxcfs.transport.raft.wire.Message
cons public init(long,long,long,boolean)
intf org.jpmxcfs.transport.raft.wire.Message
meth public boolean doubtful()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long incarnation()
meth public long index()
meth public long term()
supr java.lang.Record
hfds doubtful,incarnation,index,term

CLSS public final static org.jpmxcfs.transport.raft.wire.Message$RelayQuery
 outer org.jpmxcfs.transport.raft.wire.Message
cons public init(long,int,long)
intf org.jpmxcfs.transport.raft.wire.Message
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int node()
meth public long index()
meth public long term()
supr java.lang.Record
hfds index,node,term

CLSS public final static org.jpmxcfs.transport.raft.wire.Message$RelayReply
 outer org.jpmxcfs.transport.raft.wire.Message
cons public init(long,int,long)
intf org.jpmxcfs.transport.raft.wire.Message
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public int node()
meth public long index()
meth public long term()
supr java.lang.Record
hfds index,node,term

CLSS public final static org.jpmxcfs.transport.raft.wire.Message$SnapshotChunk
 outer org.jpmxcfs.transport.raft.wire.Message
cons public init(long,org.jpmxcfs.log.model.SnapshotMetadata,long,byte[],long,byte[])
intf org.jpmxcfs.transport.raft.wire.Message
meth public byte[] bytes()
meth public byte[] digest()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long offset()
meth public long term()
meth public long totalBytes()
meth public org.jpmxcfs.log.model.SnapshotMetadata mark()
supr java.lang.Record
hfds bytes,digest,mark,offset,term,totalBytes

CLSS public final static org.jpmxcfs.transport.raft.wire.Message$SnapshotReply
 outer org.jpmxcfs.transport.raft.wire.Message
cons public init(long,long,long,boolean,long)
intf org.jpmxcfs.transport.raft.wire.Message
meth public boolean installed()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long incarnation()
meth public long markIndex()
meth public long receivedBytes()
meth public long term()
supr java.lang.Record
hfds incarnation,installed,markIndex,receivedBytes,term

CLSS public final static org.jpmxcfs.transport.raft.wire.Message$Stopped
 outer org.jpmxcfs.transport.raft.wire.Message
cons public init(long,long)
intf org.jpmxcfs.transport.raft.wire.Message
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long incarnation()
meth public long term()
supr java.lang.Record
hfds incarnation,term

CLSS public final static org.jpmxcfs.transport.raft.wire.Message$VoteReply
 outer org.jpmxcfs.transport.raft.wire.Message
cons public init(long,boolean,boolean,boolean)
intf org.jpmxcfs.transport.raft.wire.Message
meth public boolean doubtful()
meth public boolean granted()
meth public boolean preVote()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long term()
supr java.lang.Record
hfds doubtful,granted,preVote,term

CLSS public final static org.jpmxcfs.transport.raft.wire.Message$VoteRequest
 outer org.jpmxcfs.transport.raft.wire.Message
cons public init(long,long,long,boolean,boolean)
intf org.jpmxcfs.transport.raft.wire.Message
meth public boolean ordered()
meth public boolean preVote()
meth public final boolean equals(java.lang.Object)
meth public final int hashCode()
meth public final java.lang.String toString()
meth public long lastIndex()
meth public long lastTerm()
meth public long term()
supr java.lang.Record
hfds lastIndex,lastTerm,ordered,preVote,term

CLSS public final org.jpmxcfs.transport.raft.wire.MessageCodec
fld public final static int MESSAGE_BYTES_MAX = 2171518
meth public static int crcOf(java.nio.ByteBuffer,int,int)
meth public static org.jpmxcfs.transport.raft.wire.Message decode(java.nio.ByteBuffer) throws org.jpmxcfs.log.model.MalformedException
meth public static void encode(org.jpmxcfs.transport.raft.wire.Message,java.nio.ByteBuffer)
supr java.lang.Object
hfds APPEND,APPEND_REPLY,APPLIED_QUERY,APPLIED_REPLY,CAMPAIGN_NOW,COMMITTED,CRC_BYTES,FORWARD,HEARTBEAT,HEARTBEAT_REPLY,LIST_COUNT_MAX,RELAY_QUERY,RELAY_REPLY,SNAPSHOT_CHUNK,SNAPSHOT_REPLY,STOPPED,VERSION,VOTE_REPLY,VOTE_REQUEST

CLSS abstract interface org.jpmxcfs.transport.raft.wire.package-info

CLSS public final org.jpmxcfs.transport.rrd.RrdArchive
cons public init(java.nio.file.Path,java.nio.file.Path,java.time.Clock)
innr public abstract interface static LibRrd
intf java.lang.AutoCloseable
meth public void close()
meth public void sampled(java.lang.String,java.lang.String)
supr java.lang.Object
hfds CLOSE_MILLIS,DIRECTORY_MODE,LOAD_PAUSE_NANOS,LOCKED,LOG,QUEUE_CAPACITY,READ_WITHIN,clock,daemon,directory,library,loadAtNanos,thread,warnings
hcls RrdKey

CLSS public abstract interface static org.jpmxcfs.transport.rrd.RrdArchive$LibRrd
 outer org.jpmxcfs.transport.rrd.RrdArchive
fld public final static java.lang.String SONAME = "librrd.so.8"
meth public abstract int rrd_create_r(java.lang.String,long,long,int,java.lang.String[])
meth public abstract int rrd_update_r(java.lang.String,java.lang.String,int,java.lang.String[])
meth public abstract java.lang.String rrd_get_error()
meth public abstract void rrd_clear_error()

CLSS public final !enum org.jpmxcfs.transport.rrd.RrdSchema
fld public final static int STEP_SECONDS = 60
fld public final static org.jpmxcfs.transport.rrd.RrdSchema GUEST
fld public final static org.jpmxcfs.transport.rrd.RrdSchema NODE
fld public final static org.jpmxcfs.transport.rrd.RrdSchema STORAGE
meth public java.util.List<java.lang.String> definition()
meth public static org.jpmxcfs.transport.rrd.RrdSchema valueOf(java.lang.String)
meth public static org.jpmxcfs.transport.rrd.RrdSchema[] values()
supr java.lang.Enum<org.jpmxcfs.transport.rrd.RrdSchema>
hfds ARCHIVES,COUNTER_MARK,TIME,UNKNOWN,VALUE,directory,liveColumns,sources

CLSS abstract interface org.jpmxcfs.transport.rrd.package-info

